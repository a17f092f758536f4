"""The command line; started by ../nemesis."""

import argparse
import itertools
import secrets
import signal
import sys
import textwrap

from . import actions, habits
from .invariants import RULES
from .promises import MODEL
from .run import Run, main_loop
from .schedule import FOLLOWING, HARMLESS, PAGES, PARTIAL, Table, read_round, round_steps

LISTED = 40  # rounds


def arguments() -> argparse.Namespace:
    """Wrong use ends the program with status 2."""
    parser = argparse.ArgumentParser(prog="nemesis DEB", description="breaks the product, checks what was seen",
                                     allow_abbrev=False)  # ../nemesis looks for some options itself
    parser.add_argument("--minutes", type=float, default=30, help="how long (30)")
    parser.add_argument("--seed", default="", help="what decides on everything (default: a new one, printed)")
    parser.add_argument("--round", type=int, default=1, metavar="N", help="begin with this one (1)")
    parser.add_argument("--given", action="append", default=[], metavar="ROUND",
                        help="run this round, written as --list prints it, instead of the seed's; may be repeated")
    parser.add_argument("--no-follow", action="store_false", dest="follow",
                        help="only the leader's node gets users (default: the web UIs follow the leader)")
    parser.add_argument("--certificate", action="store_true",
                        help="with a certificate and shared_login")
    parser.add_argument("--partial", action="store_true",
                        help="mostly long faults that take only some traffic of one node, and harmless differences")
    parser.add_argument("--s9s", choices=("password", "key"),
                        help="the ping names no role, and s9s logs in this way; write it as --s9s=key")
    parser.add_argument("--habit", action="append", default=[], metavar="NAME=VALUE",
                        help="a habit of cmon-sim instead of the seed's; may be repeated")
    parser.add_argument("--keep", action="store_true", help="leave the lab up")
    parser.add_argument("--list", action="store_true", help="print the schedule, break nothing")
    parser.add_argument("--rules", action="store_true", help="print what is checked, and during which faults")
    parser.add_argument("--try", action="store_true", dest="only_parse", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if (options.certificate or options.partial) and not options.follow:
        parser.error("--certificate and --partial need the web UIs, which --no-follow leaves out")
    options.table = PARTIAL if options.partial else FOLLOWING if options.follow else PAGES
    try:
        options.given = [read_round(text, options.table) for text in options.given]
    except ValueError as error:
        parser.error(f"--given: {error}")
    return options


def print_rules() -> None:
    """Both tables."""
    print("Checked:")
    for name, text in RULES.items():
        print(textwrap.fill(f"{name}: {text}", 110, initial_indent="  ", subsequent_indent="      "))
    print("Promised while one fault lasts:")
    for names, on_leader, on_other in MODEL:
        print(f"  {', '.join(names)}")
        print(f"      on the leader's node: {', '.join(sorted(on_leader))}; elsewhere: {', '.join(sorted(on_other))}")
    print((actions.__doc__ or "").partition("\n\n")[2].strip())


def print_rounds(seed: str, first: int, table: Table) -> None:
    """What would be broken."""
    for number in range(first, first + LISTED):
        print(f"{number}: {'; '.join(str(step) for step in round_steps(seed, number, table))}")


def main() -> int:
    """0: all invariants hold; 1: one does not."""
    options = arguments()
    assert {*PAGES.kinds, *FOLLOWING.kinds, *PARTIAL.kinds, *HARMLESS.kinds, "no-check"} == actions.ACTIONS.keys()
    seed = options.seed or secrets.token_hex(4)
    chosen = habits.chosen(seed, [*(habits.WITH_S9S if options.s9s else ()), *options.habit])
    if options.only_parse:
        print(*(f"--habit={word}" for word in chosen))
        return 0
    if options.rules or options.list:
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        print_rules() if options.rules else print_rounds(seed, options.round, options.table)
        return 0
    print(f"nemesis: seed {seed}, {options.minutes:g} minutes, from round {options.round}")
    print("controllers:", *chosen, flush=True)
    rounds = options.given or (round_steps(seed, number, options.table) for number in itertools.count(options.round))
    return main_loop(Run(seed, options.minutes, options.round, rounds, options.follow).whole())


if __name__ == "__main__":
    sys.exit(main())
