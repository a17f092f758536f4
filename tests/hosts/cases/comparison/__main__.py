"""comparison [--long] [--seed SEED] [--count N] [--shared-login] PEM: the cases of ../transparency.sh, on its host.

It sends the same requests directly and along each request path, and compares what the server and the client have got.
"""

import argparse
import concurrent.futures
import itertools
import pathlib
import subprocess
import sys
import time
from dataclasses import dataclass, replace

import client
import connections
import differences
import fronts
import losses
import messages
import server
from client import Address
from differences import DIFFERENCES, Exchange
from messages import Case, Message, Progress

NODE, VIP = "10.0.0.101", "10.0.0.200"
WEB_UI, PLAIN_WEB_UI, CONTROLLER = Address(NODE, 443), Address(NODE, 80, False), Address(NODE, 9501)
PEOPLE, PROGRAMS = ("browser", "script", "program"), ("program", "program", "s9s")
MANUAL = pathlib.Path(__file__).parents[4] / "conf/man/cmonha-ui-network.7.md"
numbers = itertools.count(1)


@dataclass(frozen=True)
class Way:
    name: str
    address: Address
    server: Address
    stages: tuple[str, ...]
    clients: tuple[str, ...]
    versions: tuple[str, ...] = ("1.1", "1.1", "1.0")
    prefix: str = ""


WITHOUT_SHARED_LOGIN = (
    Way("/tcp", Address(VIP, 81), WEB_UI, (), PEOPLE),
    Way("a web UI without TLS", Address(VIP, 82), PLAIN_WEB_UI, ("http", "web UI"), PEOPLE, prefix="/single"))
WITH_SHARED_LOGIN = (
    Way("shared_login", Address(VIP, 81), WEB_UI, ("http", "web UI", "login"), PEOPLE, ("1.1", "1.0", "2"), "/single"),
    Way("the leader port", Address("127.0.0.1", 10001), CONTROLLER, ("http", "leader"), PROGRAMS),
    Way("rpc_address", Address(VIP, 10004), CONTROLLER, ("http", "leader"), PROGRAMS))


def get_page(address: Address, kind: str = "browser") -> Message:
    case = Case(client=kind, method="GET")
    return client.ask(address, case, "/", client.make_headers(case, "", []), Progress())


def await_way(way: Way) -> None:
    until = time.monotonic() + client.PATIENCE
    while True:
        try:
            if get_page(way.address).body == server.LEADER:
                return
        except OSError:
            pass
        assert time.monotonic() < until, f"{way.name} does not open"
        time.sleep(0.1)


def choose_cookies(way: Way, case: Case, is_direct: bool) -> list[str]:
    session = f"s{case.number}"
    cookies = [f"sid={session}"] if case.cookies in ("plain", "shared") else []
    if "web UI" in way.stages and not is_direct:
        if case.cookies == "shared" and "login" in way.stages:
            cookies = [f"sid=~cc1:{session}~cc9:other"]
        if case.client != "program":
            cookies += [line.partition(";")[0] for line in get_page(way.address, case.client).values("set-cookie")]
    return cookies


def exchange(way: Way, case: Case, is_direct: bool) -> Exchange:
    address, target = way.server if is_direct else way.address, way.prefix + case.target
    entry = server.expected[str(case.number)] = server.Expected(case)
    headers = client.make_headers(case, str(case.number), choose_cookies(way, case, is_direct))
    if is_direct:
        case = replace(case, version=case.version.replace("2", "1.1"), pause=0, idle=0)
        entry.case = case
    responses = [client.ask(address, case, target, headers, entry.progress)]
    while responses[-1].start == "307" and len(responses) < 5:
        location = target.partition("?")[0] + responses[-1].values("location")[0]
        responses.append(client.ask(address, case, location, headers, entry.progress))
    assert len(entry.requests) == 1, f"it has arrived {len(entry.requests)} times, with status {responses[-1].start}"
    return Exchange(entry.requests[0], responses[-1], responses[:-1])


def compare(way: Way, case: Case) -> str:
    """Returns what is wrong, or an empty string."""
    try:
        direct, ours = exchange(way, case, True), exchange(way, case, False)
        assert (direct.request.body, direct.response.body) == (case.body, case.reply), "the direct way fails"
        for _, stage, undo in DIFFERENCES:
            if stage in way.stages:
                undo(case, direct, ours)
        assert not ours.redirects, "it is redirected"
        for wanted, got in (direct.request, ours.request), (direct.response, ours.response):
            assert got.start == wanted.start, f"{got.start}, not {wanted.start}"
            assert got.headers == wanted.headers, f"these headers differ: {set(got.headers) ^ set(wanted.headers)}"
            assert got.body == wanted.body, f"{got.start}: {len(got.body)} other bytes, {got.body[:40]!r}"
    except (AssertionError, OSError, ValueError, subprocess.CalledProcessError) as error:
        return f"{error!r:.300} in {case}"
    return ""


def find_delay(way: Way) -> list[str]:
    """The least of HAProxy's waits is 100 ms. A busy machine may delay some connections as long, but not all."""
    def seconds() -> float:
        began = time.monotonic()
        get_page(way.address)
        return time.monotonic() - began

    least = min(seconds() for _ in range(50))
    return [f"the quickest has taken {least:.3f} s"] if least >= 0.1 else []


def report(name: str, faults: list[str]) -> None:
    print(*(f"      {fault}\n" for fault in faults), "not ok - " if faults else "ok - ", name, sep="", flush=True)


def compare_losses(ways: list[Way], pem: str) -> None:
    clients = [each for each in losses.CLIENTS if each.is_installed]
    for missing in set(losses.CLIENTS) - set(clients):
        print(f"ok - {missing.name} repeats no job # SKIP it is not installed")
    with concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
        def judge(way: Way, name: str, fault: losses.Fault, direct: dict[losses.Client, int]) -> None:
            # HAProxy cannot replace a reply that follows the controller's interim one: see "Expect" in differences.py.
            tried = [each for each in clients
                     if not (each is losses.EXPECTING and fault is losses.break_off and "leader" in way.stages)]
            await_way(way)
            ours = pool.map(lambda each: losses.start_job(each, way.address, way.prefix, fault), tried)
            report(f"{way.name}: when {name}, no client repeats its job, and each learns that the outcome is unknown",
                   [f"{each.name}: {jobs} jobs, directly {direct[each]}; {printed!r:.200}"
                    for each, (jobs, printed) in zip(tried, ours)
                    if jobs != direct[each] or not losses.says_unknown(printed)])

        for name, fault in losses.ENDS.items():
            direct = dict(zip(clients, pool.map(lambda each: losses.count_directly(each, pem, fault), clients)))
            for way in ways:
                judge(way, name, fault, direct)
        for way in ways:
            twice = pool.map(lambda each: losses.start_job(each, way.address, way.prefix, None, 2), clients)
            report(f"{way.name}: a job that is sent twice on purpose is carried out twice",
                   [f"{each.name}: {got}" for each, got in zip(clients, twice) if got[0] != 2 or '"Ok"' not in got[1]])
            careful = [each for each in clients if not each.repeats_always]
            counts = pool.map(lambda each: losses.lose_proxy(each, way.address, way.prefix), careful)
            report(f"{way.name}: when HAProxy is lost, libcurl and http.client do not repeat their job",
                   [f"{each.name}: {jobs} jobs" for each, jobs in zip(careful, counts) if jobs != 1])
        for way in ways:
            judge(way, "the node is marked DOWN", losses.mark_down(len(clients)), dict.fromkeys(clients, 1))


def examine_connections(way: Way) -> None:
    report(f"{way.name}: no interim response comes over HTTP/1, and only libcurl loses its connection",
           connections.share_connection(way.address, way.prefix))
    if "web UI" in way.stages:
        report(f"{way.name}: libcurl can upgrade its connection",
               connections.upgrade_connection(way.address, way.prefix))
        if "2" in way.versions:
            report(f"{way.name}: a browser can open a WebSocket over HTTP/2",
                   connections.open_websocket(way.address, way.prefix))
        report(f"{way.name}: a long write request gets the web UI's refusal",
               connections.refuse_writes(way.address, way.prefix, set(way.versions) - {"1.0"}))
    if way.server == WEB_UI:
        report(f"{way.name}: the web server gets the name that the user has asked for",
               connections.name_sites(way.address, way.prefix))


def compare_fronts(way: Way, pem: str) -> None:
    for kind in ["nginx", "apache"] + ["apache-h2"] * ("2" in way.versions):
        name = f"{way.name}, behind {kind}: jobs are answered and run once, also if their server is lost"
        # The stand-in for the web UI has no HTTP/2.
        with fronts.run(kind.removesuffix("-h2"), pem, way.server) as direct, \
                fronts.run(kind, pem, way.address) as ours:
            if not (direct and ours):
                print(f"ok - {name} # SKIP it is not installed")
                continue
            report(name, [f"directly, {fault}" for fault in fronts.start_jobs(direct, way.prefix)]
                   + fronts.start_jobs(ours, way.prefix) + fronts.start_jobs(ours, way.prefix, losses.reset))


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("--long", action="store_true")
    parser.add_argument("--seed", default="1")
    parser.add_argument("--count", type=int, default=40)
    parser.add_argument("--shared-login", action="store_true")
    parser.add_argument("pem")
    options = parser.parse_args()
    for address in WEB_UI, PLAIN_WEB_UI, CONTROLLER:
        server.listen(address.port, options.pem if address.has_tls else None)
    ways = WITH_SHARED_LOGIN if options.shared_login else WITHOUT_SHARED_LOGIN
    for way in ways:
        await_way(way)
    outcomes = {}
    # The long pauses pass side by side.
    with concurrent.futures.ThreadPoolExecutor(50 if options.long else 2) as pool:
        for way in ways:
            cases = (messages.long_pauses(tuple(sorted(set(way.clients)))) if options.long else
                     messages.sample(options.seed + way.name, options.count, way.clients, way.versions))
            outcomes[way] = [pool.submit(compare, way, replace(case, number=next(numbers))) for case in cases]
    for way, futures in outcomes.items():
        faults = [future.result() for future in futures if future.result()]
        report(f"{way.name}: {len(futures)} requests pass as they do directly", faults)
        if options.long:
            report(f"{way.name}: a new connection waits for nothing", find_delay(way))
    if not options.long:
        reading = [way for way in ways if way.stages]
        for way in reading:
            examine_connections(way)
            compare_fronts(way, options.pem)
        compare_losses(reading, options.pem)
    listed = f"{MANUAL.read_text()}{differences.__doc__}"
    report("the manual or differences.py lists each difference",
           [each for each, _, _ in DIFFERENCES if f"* **{each}**" not in listed])
    return 0


if __name__ == "__main__":
    sys.exit(main())
