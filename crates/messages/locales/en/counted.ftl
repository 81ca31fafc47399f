# Numbers with what they count, for other texts to refer to: they take the number from the arguments of those.

counted-rows = { $rows ->
    [one] { $rows } row
   *[other] { $rows } rows
}

counted-tables = { $tables ->
    [one] { $tables } table
   *[other] { $tables } tables
}

counted-tables-present = { $tables ->
    [one] { $tables } table is
   *[other] { $tables } tables are
}

counted-days = { $value ->
    [one] { $value } day
   *[other] { $value } days
}

counted-binlogs-applied = { $binlogs ->
    [one] { $binlogs } binary log of { $of } was
   *[other] { $binlogs } binary logs of { $of } were
}

counted-hosts = { $hosts ->
    [one] { $hosts } host
   *[other] { $hosts } hosts
}

counted-steps = { $steps ->
    [one] { $steps } step
   *[other] { $steps } steps
}

counted-done = { $done ->
    [one] { $done } step
   *[other] { $done } steps
}

counted-total = { $total ->
    [one] { $total } step
   *[other] { $total } steps
}

counted-errors = { $errors ->
    [one] { $errors } error
   *[other] { $errors } errors
}

counted-warnings = { $warnings ->
    [one] { $warnings } warning
   *[other] { $warnings } warnings
}

counted-trials = { $trials ->
    [one] { $trials } test
   *[other] { $trials } tests
}

counted-beats = { $beats ->
    [one] { $beats } write
   *[other] { $beats } writes
}

counted-members-present = { $size ->
    [one] { $size } member is
   *[other] { $size } members are
}

counted-hours = { $hours ->
    [one] { $hours } hour
   *[other] { $hours } hours
}

counted-gates = { $gates ->
    [one] { $gates } gate
   *[other] { $gates } gates
}

counted-events = { $events ->
    [one] { $events } basic event
   *[other] { $events } basic events
}

counted-more-domains = { $count ->
    [one] { $count } more domain
   *[other] { $count } more domains
}

counted-more-inputs = { $count ->
    [one] { $count } more input
   *[other] { $count } more inputs
}
