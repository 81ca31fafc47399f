# The pages of `survive --html` and `drill --html`.

page-footer = Produced by Quorate { $version }. This page works offline.
page-contents = Contents
page-list-separator = {", "}
page-colon = {": "}
page-semicolon = {"; "}
page-list-more = { $list }, and { $count } more
page-more = and { $count } more
page-yes = yes
page-no = no
page-none = none
page-lost = down

page-loss-host = host { $host }
page-loss-component = { $component } on { $host }
page-loss-domain = the whole { $kind } { $name }
page-loss-cut = { $kind } { $name } isolated
page-loss-outside = { $what } (external)

## survive: the verdict

page-survive-title = Failure tolerance of { $cluster }
page-survive-subtitle = Calculated from the cluster file (hosts: { $hosts }). The results are exact within the model, whose limits are listed at the end.
page-verdict-empty = The cluster file defines no capabilities
page-verdict-lost = A capability is already down
page-verdict-none = Not every capability tolerates a host failure
page-verdict-other = Every capability tolerates the failure of any one host, but there is another single point of failure
page-verdict-one = Every capability tolerates the failure of any one host
page-verdict-two = Every capability tolerates the failure of any two hosts
page-verdict-lost-line = Down after the failures assumed: { $capabilities }
page-verdict-none-line = Down if one particular host fails: { $capabilities }
page-verdict-one-line = Tolerates the failure of any one host, but not of any two: { $capabilities }
page-verdict-two-line = Tolerates the failure of any two hosts: { $capabilities }
page-verdict-single = Single points of failure, of every kind: { $count }
page-without = Assumed to have failed already: { $hosts }

page-heading-single = Single points of failure
page-heading-capabilities = Failure tolerance by capability
page-heading-architecture = Architecture
page-heading-losses = The smallest sets of failures that take a capability down
page-heading-cuts = When a failure domain is isolated
page-heading-trees = Fault trees
page-heading-importance = Importance measures
page-heading-basis = Assumptions

page-single-none = None: no single host, component, failure domain or external service takes a capability down
page-single-intro = Each of these failures alone takes a capability down. Arrows mark the recommended fixes.
page-single-ends = its failure takes down { $capabilities }.
page-single-runs = Components with no redundancy elsewhere: { $components }.
page-remedy-without = Repair the existing failures first.
page-remedy-host = Give at least one more host the same roles.
page-remedy-component = Run it on more hosts, or as a cluster that tolerates the failure of a member.
page-remedy-domain = Spread the hosts over more domains of the kind { $kind }, so that no single one holds a majority.
page-remedy-cut = Services that run only in this { $kind } become unreachable from outside it: spread the hosts, or add a second network path.
page-remedy-outside = It is managed externally: ask its administrator which failures it tolerates, or run it in the cluster.
page-remedy-etcd = Give the role control (or etcd) to three hosts: etcd needs more than half of its members, so two are no better than one.
page-remedy-galera = Give the role database to three hosts in three failure domains: Galera needs more than half of its members.
page-remedy-mariadb = Add database hosts and use galera (three hosts) or replication (two) instead of single.
page-remedy-replication = Add a second database host as synchronous replica.
page-remedy-vip = Add a second candidate for the virtual IP.
page-remedy-gateway = Give the role gateway to a second host.
page-remedy-balancer = Give the role balancer to a second host.
page-remedy-maxscale = Run MaxScale on a second host, behind a virtual IP.
page-remedy-lvs = Add a second director for the virtual IP.
page-remedy-nfs = A single NFS server has no redundancy: use GlusterFS on two or more storage hosts.
page-remedy-glusterfs = Give the role storage to more hosts, with two or more replicas.

## survive: tables

page-capability = Capability
page-margin = Failure tolerance, at once
page-margin-settled = Failure tolerance, one by one
page-any-one = Any 1 host
page-any-two = Any 2 hosts
page-smallest = Smallest sets of failures that take it down
page-availability = Availability
page-nines = Nines
page-minutes = Downtime (minutes a year)
page-cut-sets = Minimal cut sets
page-margin-many = 4 or more
page-order = order { $order }
page-capabilities-caption = Results by capability
page-margin-words = Failure tolerance: the number of arbitrary hosts that can fail without taking the capability down. At once: simultaneous failures. One by one: with enough time between failures for Galera to recalculate its quorum; the etcd quorum is fixed.
page-cut-sets-words = Minimal cut set: a set of failures that takes the capability down, and would not if any one of them were missing. Its order is the number of failures in it. Hosts, components, failure domains, their isolation and external services are counted.
page-losses-intro = Hosts, failure domains and external services that fail at the same moment. No smaller set takes the capability down.
page-none-listed = No cut set up to the requested order takes it down.
page-cuts-whole = For the whole cluster, with no failure before the isolation.
page-cut-off = Isolated
page-cut-hosts = Hosts inside
page-cuts-caption = Where each capability works while the domain is isolated
page-cuts-intro = Both sides of a network partition keep running. A stateful capability must never work on both (split-brain); a stateless one may.
page-side-far = outside
page-side-near = inside only
page-side-both = both sides
page-side-none = nowhere
page-event = Failure
page-fussell-vesely = Fussell-Vesely
page-birnbaum = Birnbaum
page-raw = RAW
page-rrw = RRW
page-importance-intro = Fussell-Vesely: the share of the outage that this failure contributes to. Birnbaum: how much more probable the outage is with the failure than without it. RAW: by what factor the outage grows if the failure is certain. RRW: by what factor it shrinks if the failure can never happen. The top ten by Fussell-Vesely are shown for each capability.

## survive: architecture and trees

page-architecture-title = Architecture of { $cluster }
page-architecture-words = { $cluster }: hosts { $hosts }, failure domains { $domains }, with lines from every endpoint to the hosts that can serve it.
page-architecture-note = Lines connect each endpoint to the hosts that can serve it; the number is the order of preference. ▸ marks the components that a capability depends on.
page-architecture-note-large = Each box is a failure domain, with counts of its contents. Lines connect each endpoint to the domains that can serve it, labelled with the number of hosts. ▸ marks the components that a capability depends on.
page-architecture-without = without { $kind }
page-architecture-count = hosts: { $hosts }
page-architecture-more = and { counted-more-domains }
page-architecture-outside = External services
page-hosts-table = Host table
page-host = Host
page-address = Address
page-domains = Failure domains
page-roles = Roles
page-components = Components
page-answers = Endpoints (priority)

page-trees-intro = Read from the top: the event in a box occurs when the inputs below it satisfy its gate (IEC 61025). Nested gates of the same type are merged.
page-tree-title = Fault tree of the capability { $capability }
page-tree-top = { $capability } is down
page-tree-cut-short = The tree is too large to draw in full ({ counted-gates }, { counted-events }). The figures above include the omitted parts.
page-tree-and = all inputs
page-tree-or = any input
page-tree-vote = at least k of n inputs
page-tree-basic = basic event
page-tree-again = repeated event
page-tree-transfer = drawn elsewhere, under the same T number
page-tree-undeveloped = not expanded
page-tree-house = known
page-tree-happened = has happened
page-tree-impossible = cannot happen
page-tree-below = { $what } (basic events below: { $count })
page-tree-more = and { counted-more-inputs }
page-tree-host = { $host } fails
page-tree-component = { $component } on { $host } is down
page-tree-on-host = not available on { $host }
page-tree-all-of = { $component }: all { $total } are down
page-tree-some-of = { $component }: { $k } or more of { $total } are down
page-tree-nowhere = none of { $total } hosts has a working { $components }
page-tree-all = all { $total } fail
page-tree-any = one of { $total } fails
page-tree-some = { $k } or more of { $total } fail

## survive: basis

page-rate-of = What fails
page-mtbf = Hours between failures (MTBF)
page-mttr = Hours until repair (MTTR)
page-unavailability = Share of time down
page-source = Source
page-rates-caption = Failure rates and repair times
page-rate-host = a host
page-rate-component = a component on a host
page-rate-domain = a whole failure domain
page-rate-cut = the network path to a failure domain
page-rate-outside = an external service
page-source-file = the cluster file
page-source-host = default, assumed: 4.3 months between failures, of the order reported for nodes of a large fleet (Ford et al., Availability in Globally Distributed Storage Systems, OSDI 2010); four hours of repair
page-source-component = default, an assumption: twice a year for half an hour, beyond what systemd restarts
page-source-domain = default, assumed: 10.2 years between failures, of the order reported for racks (Ford et al., OSDI 2010); four hours of repair
page-source-cut = default, an assumption: once in five years for an hour
page-source-outside = default, an assumption: 99.9 %, an hour at a time
page-method = Share of time down = MTTR / (MTBF + MTTR). Availability is computed exactly on a binary decision diagram of the fault tree, for events that are independent of each other. Use the figures to compare designs. For better estimates, set your site's measured rates under availability in the cluster file.
page-not-modelled = Not modelled
page-not-modelled-failover = Failover time, which a drill measures.
page-not-modelled-data = Data deleted or corrupted by an authorized client: this requires backups, not redundancy.
page-not-modelled-people = Operator errors, maintenance and upgrades.
page-not-modelled-software = A defect that stops the same software on all hosts at the same time.
page-not-modelled-load = Load: whether the remaining hosts can carry it.
page-not-modelled-links = Network partitions between hosts of the same failure domain, packet loss, slow networks and disks, clocks that drift.
page-not-modelled-correlated = Common-cause failures that the cluster file does not declare: assign failure domains to the hosts.

## drill

page-drill-title = Drill of { $cluster }
page-drill-subtitle = Started { $started }, by Quorate { $program }. Predictions were saved before each fault.
page-drill-passed = Everything happened as predicted
page-drill-failed = Some results differ from the prediction
page-drill-incomplete = No result: not every test was completed
page-drill-counts = Tests: { $total } — { $passed } passed, { $failed } failed, { $notrun } not completed
page-drill-not-run = A test that was not completed counts as not passed.
page-drill-not-tested = Not tested: { $count }
page-drill-writes = Acknowledged writes lost: { $lost } of { $acknowledged }

page-heading-results = Predicted and observed
page-heading-gaps = Downtime
page-heading-not-tested = Not tested
page-heading-trials = Test details
page-heading-settings = Versions and settings

page-results-none = No tests were run.
page-results-caption = One row for each test
page-results-note = Predicted and observed are compared at the end of the fault, once failovers are over; the downtime before that is shown below. Downtime: from the first failed operation to the first successful one. At most: from the last successful one before it.
page-trial = Test
page-outcome = Result
page-round = round { $round }
page-data = Data
page-holders = VIP holders
page-whole = Recovery time
page-passed = passed
page-failed = failed
page-not-run = not completed
page-predicted = predicted: { $what }
page-serves = available
page-is-lost = down
page-may-be-lost = may be down
page-no-promise = nothing
page-observed-served = available
page-observed-lost = down
page-observed-unsteady = unstable
page-observed-not-asked = not tested
page-gap = downtime { $gap }
page-gap-most = at most { $gap }
page-no-gap = no downtime
page-data-whole = no write lost
page-data-acknowledged = acknowledged: { $count }
page-data-lost = lost: { $count }
page-data-invented = never sent: { $count }
page-data-twice = duplicated: { $count }
page-data-promise-late = stale reads are possible
page-data-back = stale reads: { $count }
page-data-two-writers = two writers (split-brain): { $count }
page-data-unknown = Unacknowledged writes: { $written } committed, { $missing } not committed. Neither counts as data loss.
page-holders-not-seen = not sampled
page-holders-one = never two
page-holders-two = two for { $time }
page-holders-apart = two for { $time }, while partitioned
page-holders-promise-one = never two
page-holders-promise-two = two holders for up to { $time } after the partition heals
page-not-whole = not recovered in time
page-trial-momentary = The host's service manager recovers from this quickly: no outage is predicted.
page-trial-losses = Simulates these failures: { $losses }.

page-differs-capability = { $capability }: predicted { $predicted }, observed { $observed }
page-differs-not-predicted = { $capability }: observed, but nothing was predicted
page-differs-lost = Acknowledged writes missing after the test: { $count }
page-differs-invented = Stored writes that were never sent: { $count }
page-differs-twice = Duplicated writes: { $count }
page-differs-back = Stale reads that missed an acknowledged write: { $count }
page-differs-two-writers = Split-brain: times at which two hosts acknowledged writes: { $count }
page-differs-holders = Two hosts held the same virtual IP for { $time }; the limit is { $allowed }
page-differs-unread = Could not be read back at the end, so its content is unknown: { $what }
page-differs-not-whole = The cluster did not recover in the time allowed: { $what }
page-differs-residue = The drill left resources behind; remove them manually: { $what }

page-timeline-title = Timeline of { $trial }
page-timeline-words = { $capability }: predicted { $predicted }, observed { $observed }, longest downtime { $gap }.
page-mark-inject = fault
page-mark-undo = cleared
page-mark-whole = recovered
page-legend-good = operations succeed
page-legend-bad = operations fail
page-legend-none = not tested

page-gaps-none = None of the observed capabilities was predicted to stay available.
page-gaps-caption = Over all tests in which the capability was predicted to stay available; a test without downtime counts as 0
page-gap-trials = Tests
page-gap-p50 = Median
page-gap-max = Longest
page-not-tested-none = All planned tests were run. Anything outside the cluster file was not tested.
page-not-tested-warning = These were not tested, and do not count as passed
page-not-tested-caption = What was not tested, and why
page-not-tested-what = What
page-not-tested-why = Why
page-setting-rounds = Rounds
page-setting-hold = Fault duration
page-setting-judged = Evaluation window
page-setting-patience = Recovery timeout
page-setting-undo = Automatic fault cleanup after
page-setting-program = Quorate
page-setting-started = Started (UTC)
page-versions = Software
page-versions-caption = Software on the hosts
page-too-large = too large to calculate exactly
