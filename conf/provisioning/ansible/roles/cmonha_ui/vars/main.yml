# What files/plan.py has decided for this host.
__cmonha_ui_plan: '{{ __cmonha_ui_planned.stdout | from_json }}'

# Finds the JSON in the output of a script. It runs at a terminal, to which the node's login may write before and after it.
__cmonha_ui_answer: 'cmonha-ui answer: (.*)'

# A state that the play sets is not in hostvars, and holds for all hosts.
__cmonha_ui_usual_state: "{{ 'present' if 'cmonha_ui_state' in hostvars[inventory_hostname] else cmonha_ui_state }}"

__cmonha_ui_is_pinned: "{{ cmonha_ui_version is truthy and cmonha_ui_version != 'latest' }}"

# Ansible accepts a string with commas for a list.
__cmonha_ui_hosts: "{{ cmonha_ui_hosts.split(',') | map('trim') | list if cmonha_ui_hosts is string else cmonha_ui_hosts }}"

# The planner must not see the passwords. It gets their users, or an invalid one if a node would refuse a password.
__cmonha_ui_password_users: >-
  {{ cmonha_ui_passwords | list
     if cmonha_ui_passwords.values() | map('trim') | reject('match', '.{1,128}$') | list == [] else ['invalid'] }}

# files/facts.py and files/judge_change.py read this file on the node.
__cmonha_ui_trial_file: /var/lib/cmonha-ui/ansible-trial.json

# A node may take 15 seconds to report a broken request path, so a changed node is watched for at least as long.
__cmonha_ui_shortest_wait: 15
__cmonha_ui_longest_wait: 40
