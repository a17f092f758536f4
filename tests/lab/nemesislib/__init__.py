"""Breaks the product at random and checks all that was seen meanwhile. `nemesis --help`.

    schedule    what is broken when: a pure function of the seed
    habits      which kind of CMON is met: a pure function of the seed too
    actions     how each kind is made and undone; faults: the same as faults of the history
    following   the kinds that need web UIs which follow the leader
    netns, lab  the lab as seen from this process
    client      the clients; user: the one that logs in; status: what `status --cluster` says meanwhile
    jobs        two more users, who start numbered jobs
    watch       what the nodes report: VIP, election, processes, journal
    history     all that happened, by one clock; and as text
    truth       who led, who was cut off, who had the VIP: derived from the history
    promises    what the manual promises while a fault lasts
    oracle      whether users were served, or the status said why not
    invariants  what must hold
    run         rounds, and the closing report

One process, one event loop; it never sleeps but waits until a moment of the schedule. All times are CLOCK_MONOTONIC
in ms, which the nodes share.
"""
