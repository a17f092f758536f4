# shellcheck shell=bash
# A person in Chromium works behind the manual's load balancer; see ../../browser/balanced.py.
# Needs: nodes with the dependencies
# shellcheck source=zones.sh
. "$LAB_DIR/cases/zones.sh"

person_works() { node_exec client /usr/bin/python3 -B "$LAB_DIR/../browser/balanced.py" "$LAB" "$SITE/"; }

t_run "the manual's example serves through its load balancer" set_up_cloud
t_run "a person stays logged in through an election, a drain, an isolation and a loss of power, and no job runs twice" person_works
