"""The plot: writes the samples as gnuplot reads them and calls it with failover.gp next to this file."""

import pathlib
import subprocess
from statistics import median

from figures import CASES, NEVER, Case, load

LANES = {"tuned": 0.19, "ours": -0.19}  # above and below the case's own line
SPREAD = 0.20  # height over which the samples of a lane are spread, so that equal ones can be seen
LEAST = 10.0  # ms: what was not noticed at all is drawn at the axis' end


def seconds(ms: float) -> str:
    if ms < LEAST:
        return "not noticed"
    return f"{ms / 1000:.0f} s" if ms >= 10_000 else f"{ms / 1000:.1f} s" if ms >= 1000 else f"{ms / 1000:.2f} s"


def lane_rows(case: Case, y: float, lane: int, values: list[float], limit: float) -> tuple[list[str], str]:
    """The points of one lane, and its marks with their text."""
    height = SPREAD / max(1, len(values) - 1)
    points = [
        f"{max(LEAST, min(ms, limit)):.1f} {y + (i * 7 % len(values)) * height - SPREAD / 2:.3f} {lane}"
        for i, ms in enumerate(values)
    ]
    marks = [median(values), min(values), max(values)]
    drawn = " ".join(f"{max(LEAST, min(ms, limit)):.1f}" for ms in marks)
    text = f"> {limit / 1000:.0f} s" if marks[0] == NEVER else seconds(marks[0])
    return points, f'{drawn} {y:.3f} {lane} "{text}" {max(LEAST, min(max(values), limit)):.1f}'


def distribution(samples: pathlib.Path) -> int:
    """Writes points.dat, marks.dat and names.gp; returns the number of rows."""
    plotted = [case for case in CASES if case.plotted and case.values(samples, "ours")]
    points: list[str] = []
    marks: list[str] = []
    for row, case in enumerate(plotted):
        y = len(plotted) - row
        for lane, phase in enumerate(LANES):
            tries = load(samples, phase, case.key)
            if tries:
                values = [case.value(sample) for sample in tries]
                more, mark = lane_rows(case, y + LANES[phase], lane, values, float(tries[0]["limit"]))
                points += more
                marks.append(mark)
    (samples / "points.dat").write_text("\n".join(points) + "\n", encoding="utf-8")
    (samples / "marks.dat").write_text("\n".join(marks) + "\n", encoding="utf-8")
    names = ", ".join(f'"{case.plotted}" {len(plotted) - row}' for row, case in enumerate(plotted))
    (samples / "names.gp").write_text(f"set ytics ({names})\n", encoding="utf-8")
    return len(plotted)


def plot(samples: pathlib.Path, svg: pathlib.Path, footer: str) -> None:
    rows = distribution(samples)
    if not rows:
        return
    settings = f"svg = '{svg}'; data = '{samples}'; footer = '{footer}'; rows = {rows}"
    subprocess.run(["gnuplot", "-e", settings, pathlib.Path(__file__).with_name("failover.gp")], check=True)
