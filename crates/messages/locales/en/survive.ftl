# `quorate survive` on a terminal; what it shares with the page is in page.ftl.

survive-basis = { counted-hosts }; calculated from the cluster file, using the deployment's own rules
survive-page = report written to { $path }
survive-ends = { $capability }: down if any of these fails: { $sets }
survive-ends-together = { $capability }: down if any of these fail together: { $sets }
survive-no-set = { $capability }: no small set of failures takes it down
survive-cut = { $cut }: available inside: { $near }; available outside: { $far }
column-any-one = ANY 1 HOST
column-any-two = ANY 2 HOSTS
column-availability = AVAILABILITY
column-minutes = DOWNTIME (MIN/YEAR)
margin-many = many
margin-and-settled = { $now } at once, { $settled } one by one
open-psa-top = { $tree }, { $gate }: { $total } minimal cut sets (by order: { $orders }); probability { $probability }
open-psa-limited = { $tree }, { $gate }: { $total } minimal cut sets up to the requested order (by order: { $orders }), there may be larger ones; probability { $probability }
plan-survives = Failure tolerance:
plan-margin = { $capability }: the failure tolerance changes from { $before } to { $after }
