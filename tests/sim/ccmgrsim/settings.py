"""ccmgr.yaml: the server reads it, and writes it back with all its keys and without comments.

Of YAML it knows what that server writes: maps and lists in block style, and scalars on one line.
"""

from __future__ import annotations

import json
import os
import pathlib
import re
import time
from typing import Any

Map = dict[str, Any]

# Some keys are here only because the real file has them: an edit must not mistake them for the controller's URL.
DEFAULTS: Map = {
    "filename": "",
    "instances": [],
    "frontend_path": "/app",
    "port": 19051,
    "single_controller": "",
    "k8s_proxy_url": "http://127.0.0.1:8080",
    "pool_visible": True,
    "license_proxy_url": "https://license.example.net/",
    "web_server": {},
    "http_port": 80,
}

# Release 2.3.4 lacks this key, and hands the controller's own cookie to the browser.
IS_OLD = os.environ.get("LAB_UI_RELEASE") == "2.3.4"
if IS_OLD:
    del DEFAULTS["pool_visible"]

_KEY = re.compile(r"([A-Za-z0-9_.-]+):(?: +(.*))?")
_PLAIN = re.compile(r"[A-Za-z0-9/_][A-Za-z0-9/_.@:-]*[A-Za-z0-9/_.@-]|[A-Za-z0-9/_]")
_WORDS = {"true": True, "false": False, "null": None, "~": None, "": None, "[]": [], "{}": {}}


class Settings:
    """The file's keys, with defaults for those that it lacks, as the file has them too from then on.

    A file that is no YAML is put aside, and what takes its place names no controller: `broken` says so.
    """

    def __init__(self, path: pathlib.Path) -> None:
        self.broken = False
        found: Map = {}
        try:
            found = parse(path.read_text()) if path.exists() else {}
        except ValueError:
            self.broken = True
            path.rename(f"{path}.bak{time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime())}")
        self.values: Map = DEFAULTS | found | {"filename": str(path)}
        path.write_text("\n".join(_lines(self.values)) + "\n")  # in place: owner and mode stay

    @property
    def instances(self) -> list[Map]:
        """The controllers; each has a URL, if only an empty one."""
        return [{"url": ""} | instance for instance in self.values["instances"] or []]

    @property
    def single(self) -> Map | None:
        """The controller that people see."""
        wanted = self.values["single_controller"]
        named = (i for i in self.instances if wanted in (i.get("xid"), i.get("url"), i.get("name")))
        return next(named, None) if wanted else None

    def port(self, key: str, variable: str) -> int:
        """The unit's environment overrides the file."""
        return int(os.environ.get(variable) or self.values[key])


def parse(text: str) -> Map:
    """Parses the text. Raises ValueError if it is not in the subset of YAML described above."""
    lines = []
    for line in text.splitlines():
        words = line.strip()
        if words and not words.startswith("#") and words != "---":
            lines.append((len(line) - len(line.lstrip(" ")), words))
    if not lines:
        return {}
    value = _block(lines, lines[0][0])
    if lines:
        raise ValueError(f"not expected here: {lines[0][1]}")
    if not isinstance(value, dict):
        raise ValueError("no map")
    return value


def _block(lines: list[tuple[int, str]], indent: int) -> Any:
    """Takes all lines of the map or list that begins here."""
    if _is_item(lines[0][1]):
        return _list(lines, indent)
    found: Map = {}
    while lines and lines[0][0] == indent and not _is_item(lines[0][1]):
        match = _KEY.fullmatch(lines.pop(0)[1])
        if not match or match[1] in found:
            raise ValueError("no key, or one twice")
        deeper = lines and (lines[0][0] > indent or (lines[0][0] == indent and _is_item(lines[0][1])))
        has_value = match[2] and not match[2].startswith("#")
        found[match[1]] = _scalar(match[2]) if has_value or not deeper else _block(lines, lines[0][0])
    return found


def _list(lines: list[tuple[int, str]], indent: int) -> list[Any]:
    found = []
    while lines and lines[0][0] == indent and _is_item(lines[0][1]):
        words = lines[0][1][1:]
        rest = words.strip()
        if _KEY.fullmatch(rest):  # a map whose first key stands beside the dash
            lines[0] = indent + 1 + len(words) - len(words.lstrip()), rest
            found.append(_block(lines, lines[0][0]))
        else:
            lines.pop(0)
            found.append(_scalar(rest))
    return found


def _is_item(words: str) -> bool:
    return words == "-" or words.startswith("- ")


def _scalar(text: str | None) -> Any:
    text = text or ""
    if text[:1] not in ("'", '"'):
        text = re.sub(r"(^| +)#.*", "", text)
    if text.startswith('"'):
        return json.loads(text)
    if text.startswith("'"):
        if len(text) < 2 or not text.endswith("'"):
            raise ValueError(f"no end of the text: {text}")
        return text[1:-1].replace("''", "'")
    if text in _WORDS:
        return _WORDS[text]
    if text[0] in "[]{}&*!|>%@`," or ": " in text or text.endswith(":"):
        raise ValueError(f"not understood: {text}")
    return int(text) if re.fullmatch(r"-?[0-9]+", text) else text


def _lines(values: Map, indent: str = "") -> list[str]:
    lines = []
    for key, value in values.items():
        if isinstance(value, dict) and value:
            lines += [f"{indent}{key}:", *_lines(value, indent + "    ")]
        elif isinstance(value, list) and value:
            lines.append(f"{indent}{key}:")
            for item in value:
                inner = _lines(item, indent + "      ") if isinstance(item, dict) else [_written(item)]
                lines += [f"{indent}    - {inner[0].lstrip()}", *inner[1:]]
        else:
            lines.append(f"{indent}{key}: {_written(value)}")
    return lines


def _written(value: Any) -> str:
    """Formats a value as JSON, of which YAML is a superset. Text has no quotes where it needs none."""
    plain = isinstance(value, str) and _PLAIN.fullmatch(value) and value not in _WORDS and not value.isdecimal()
    return str(value) if plain else json.dumps(value, ensure_ascii=False)
