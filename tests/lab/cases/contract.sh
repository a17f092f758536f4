# shellcheck shell=bash
# The lines of tests/contract/interface.txt that need systemd, the real package or other users. The rest are tried on hosts.

t_run "the public interface holds, line by line" "$LAB_DIR/../contract/run" --nodes "$LAB"
