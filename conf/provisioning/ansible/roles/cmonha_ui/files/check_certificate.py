"""Prints why no node could serve the given certificate, or nothing. It never prints a part of the files.

It runs on the control machine, and reads {"files": [TEXT, ...], "needs_key": BOOLEAN} on standard input. cmonha-ui
reads more formats than this script, so whatever is not plainly wrong is left to the first node's apply.
"""

from __future__ import annotations

import json
import re
import sys

from cryptography import x509  # Ansible itself depends on it.
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives import serialization

PUBLIC_FORM = (serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)


def blocks(text: str, label: str) -> list[bytes]:
    return [block.encode() for block in re.findall(f"-----BEGIN [A-Z ]*{label}-----.*?{label}-----", text, re.DOTALL)]


def judge_pair(text: str) -> str:
    try:
        certified = {x509.load_pem_x509_certificate(block).public_key().public_bytes(*PUBLIC_FORM)
                     for block in blocks(text, "CERTIFICATE")}
        keys = {serialization.load_pem_private_key(block, None).public_key().public_bytes(*PUBLIC_FORM)
                for block in blocks(text, "PRIVATE KEY")}
    except (ValueError, UnsupportedAlgorithm):
        return ""
    return "the private key belongs to another certificate" if certified and keys and not certified & keys else ""


def judge(files: list[str], needs_key: bool) -> str:
    text = "\n".join(files)
    # DER begins with the byte 0x30.
    if any(file.startswith("0") for file in files) or "BEGIN PKCS" in text:
        return ""
    if "CERTIFICATE-----" not in files[0]:
        return "the file has no certificate"
    if "BEGIN ENCRYPTED" in text or "Proc-Type:" in text:
        return "the private key has a passphrase; protect it with ansible-vault instead"
    if needs_key and "PRIVATE KEY-----" not in text:
        return "the private key is missing; name its file in cmonha_ui_certificate_key"
    return judge_pair(text)


if __name__ == "__main__":
    print(judge(**json.load(sys.stdin)))
