"""Which kind of CMON a run meets: a pure function of the seed, for all controllers and the whole run.

These are the habits of cmon-sim under which every rule of the nemesis holds with its usual limits. Replies that take
seconds have weaker guarantees; the lab's case web-ui-habits has those.
"""

from random import Random

CHOICES = {
    "connections": ("keep", "keep", "keep", "close", "until-eof", "until-abrupt-eof"),
    "delay": ("0", "0", "15", "50"),
    "handshake-delay": ("0", "0", "20"),
    "layout": ("spaced", "indented", "compact"),
    "flaw": ("none", "none", "duplicate-key", "latin-1"),
    "pool-id": ("auto", "auto", "own", "-"),
    "leader-word": ("CmonControllerLeader", "CmonControllerLeader", "LEADER"),
    "follower-ping": ("serve", "serve", "redirect"),
    "follower-login": ("serve", "redirect"),
    "refusal-status": ("200", "401"),
}
# A follower that serves a login gives s9s a session that the leader does not know.
WITH_S9S = ("ping=no-role", "follower-login=redirect")


def chosen(seed: str, given: list[str]) -> list[str]:
    """Returns the habits as words NAME=VALUE. The given ones replace the seed's."""
    random = Random(f"cmonha-ui nemesis {seed}/habits")
    words = {name: f"{name}={random.choice(values)}" for name, values in CHOICES.items()}
    return list((words | {word.partition("=")[0]: word for word in given}).values())
