# What files/plan.py has decided for this host.
__cmonha_ui_plan: '{{ __cmonha_ui_planned.stdout | from_json }}'

# A state that the play sets is not in hostvars, and holds for all hosts.
__cmonha_ui_usual_state: "{{ 'present' if 'cmonha_ui_state' in hostvars[inventory_hostname] else cmonha_ui_state }}"

__cmonha_ui_is_pinned: "{{ cmonha_ui_version is truthy and cmonha_ui_version != 'latest' }}"
