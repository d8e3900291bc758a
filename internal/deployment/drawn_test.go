package deployment

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/tier"
)

// TestRandomLayoutsAgreeWithCounting compares every case of random deployments with a count of the servers that are left,
// and its latencies with sums of round trips.
func TestRandomLayoutsAgreeWithCounting(t *testing.T) {
	seen := map[string]int{}
	layouts := tier.Size(1, 24, 200)
	checked := 0
	for i := range layouts {
		number := tier.Offset() + i
		d := sampleDesign(number)
		t.Run(fmt.Sprint(number), func(t *testing.T) {
			checked++
			t.Logf("lightcone stress %s --set '%s'", d.protocol, strings.Join(d.settings(), "' --set '"))
			rows := stress(t, d, uint64(2*number+1), tier.Size(1, 2, 2)).Cases
			d.checkCases(t, rows)
			for _, row := range rows {
				d.checkRow(t, row)
				seen[d.protocol+": "+string(row.Survives)]++
			}
		})
	}
	t.Log("cases:", seen)
	if !tier.IsFull() || checked < layouts {
		return
	}
	for _, protocol := range sampledProtocols {
		assert.Positive(t, seen[protocol+": "+string(Yes)], protocol)
		assert.Positive(t, seen[protocol+": "+string(No)], protocol)
	}
}

// stress returns what the command prints for a design with further overrides.
func stress(t *testing.T, d *design, firstSeed uint64, seeds int, sets ...string) *Point {
	s, _, err := experiments.Catalog().StartersFirst().Open(d.protocol, append(d.settings(), sets...)...)
	require.NoError(t, err)
	w, err := sweep.Of(s, nil)
	require.NoError(t, err)
	test, err := New(w, Options{FirstSeed: firstSeed, Seeds: seeds})
	require.NoError(t, err)

	task := test.Task()
	records := make(batch.Records, task.Points)
	for point := range records {
		for replication := range task.Need(point, nil) {
			record, err := task.Run(batch.Job{Point: point, Replication: replication})
			require.NoError(t, err)
			records[point] = append(records[point], record)
		}
	}
	results, err := test.Results(records, func(subcommand string) string { return "lightcone " + subcommand + " " + d.protocol })
	require.NoError(t, err)
	return results.Points[0]
}

// A design is a deployment as the test knows it, without the help of the scenario.
type design struct {
	leaderAt *int // the leader of one case, if it is not the usual one

	protocol  string
	sites     []string
	machines  []machine // by node
	clients   []string  // the sites that have some
	rtt       map[[2]string]float64
	preferred string // the site of the leader; "" leaves the choice to stress

	read, write string // the levels of quorum

	replication string // of primary-backup, like the next two
	acks        int
	strict      bool
}

// A machine is a server of a design. Its zone and its duty may be "".
type machine struct{ site, zone, duty string }

var sampledProtocols = []string{"raft", "quorum", "primary-backup", "etcdraft"}

// sampleDesign returns the design with a number. The protocols take turns.
func sampleDesign(number int) *design {
	r := rand.New(rand.NewPCG(uint64(number), 0))
	d := &design{protocol: sampledProtocols[number%len(sampledProtocols)]}
	d.sampleMachines(r)
	if r.IntN(3) == 0 {
		d.sites = append(d.sites, "edge")
	}
	d.sampleRoundTrips(r)
	for _, i := range r.Perm(len(d.sites))[:1+r.IntN(len(d.sites))] {
		d.clients = append(d.clients, d.sites[i])
	}

	members := d.nodes(isMember)
	if d.protocol != "quorum" && r.IntN(3) > 0 {
		d.preferred = d.machines[pick(r, members...)].site
	}
	switch d.protocol {
	case "quorum":
		levels := []string{"one", "quorum", "quorum", "all", "local-one", "local-quorum", "local-quorum", "each-quorum"}
		d.read = pick(r, levels...)
		d.write = pick(r, d.read, pick(r, levels...))
	case "primary-backup":
		backups := len(members) - 1
		d.replication = pick(r, "sync", "sync", "semi-sync")
		d.acks = 1 + r.IntN(max(min(backups, 2), 1))
		d.strict = backups > 0 && r.IntN(2) == 0
	}
	return d
}

func pick[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

func (d *design) sampleMachines(r *rand.Rand) {
	const maxMachines = 7
	d.sites = slices.Clone([]string{"east", "west", "far-north", "south"}[:pick(r, 1, 2, 2, 3, 3, 3, 3, 4)])
	for i, site := range d.sites {
		laterSites := len(d.sites) - 1 - i
		count := min(pick(r, 1, 1, 2, 2, 3), maxMachines-len(d.machines)-laterSites)
		hasZones := r.IntN(3) == 0
		firstInB := 1 + r.IntN(count)
		for j := range count {
			m := machine{site: site}
			switch {
			case hasZones && j < firstInB:
				m.zone = "a"
			case hasZones:
				m.zone = "b"
			}
			if strings.HasSuffix(d.protocol, "raft") {
				m.duty = pick(r, "", "", "", "", learner, witness)
			}
			d.machines = append(d.machines, m)
		}
	}
	d.machines[r.IntN(len(d.machines))].duty = "" // some server must be able to lead

	if d.protocol == "primary-backup" { // its view service is node 0
		view := pick(r, d.machines...)
		view.duty = witness
		if r.IntN(2) == 0 {
			view = machine{site: "arbiter", duty: witness}
			d.sites = append(d.sites, view.site)
		}
		d.machines = slices.Insert(d.machines, 0, view)
	}
}

// sampleRoundTrips gives each pair of sites another round trip in ms, so that every client has one closest site.
func (d *design) sampleRoundTrips(r *rand.Rand) {
	d.rtt = map[[2]string]float64{}
	steps := r.Perm(20)
	for i, a := range d.sites {
		d.rtt[[2]string{a, a}] = pick(r, 1.0, 1, 2)
		for _, b := range d.sites[:i] {
			ms := float64(8 + 4*steps[0])
			steps = steps[1:]
			d.rtt[[2]string{a, b}] = ms
			d.rtt[[2]string{b, a}] = ms
		}
	}
}

// settings returns the overrides that give the protocol's starter the design.
func (d *design) settings() []string {
	var sites, roundTrips []string
	for i, a := range d.sites {
		sites = append(sites, a+": "+d.serversOf(a))
		roundTrips = append(roundTrips, fmt.Sprintf("%s: %vms", a, d.rtt[[2]string{a, a}]))
		for _, b := range d.sites[:i] {
			roundTrips = append(roundTrips, fmt.Sprintf("%s-%s: %vms", a, b, d.rtt[[2]string{a, b}]))
		}
	}
	sets := []string{
		"sites={" + strings.Join(sites, ", ") + "}",
		"rtt={" + strings.Join(roundTrips, ", ") + "}",
		"clients=[" + strings.Join(d.clients, ", ") + "]",
	}
	if d.preferred != "" {
		sets = append(sets, "leader="+d.preferred)
	}
	switch d.protocol {
	case "quorum":
		sets = append(sets, "params.read="+d.read, "params.write="+d.write)
	case "primary-backup":
		sets = append(sets, "params.replication="+d.replication, fmt.Sprint("params.acks=", d.acks), fmt.Sprint("params.strict=", d.strict))
	}
	return sets
}

// serversOf returns the value of a site under the key sites.
func (d *design) serversOf(site string) string {
	terms := map[string][]string{}
	for _, m := range d.machines {
		if m.site == site {
			terms[m.zone] = append(terms[m.zone], strings.TrimSpace("1 "+m.duty))
		}
	}
	switch {
	case len(terms) == 0:
		return "0"
	case terms[""] != nil:
		return strings.Join(terms[""], " + ")
	case terms["b"] == nil:
		return "{a: " + strings.Join(terms["a"], " + ") + "}"
	}
	return "{a: " + strings.Join(terms["a"], " + ") + ", b: " + strings.Join(terms["b"], " + ") + "}"
}

func isMember(m machine) bool { return m.duty == "" }
func isVoter(m machine) bool  { return m.duty != learner }

func inSite(site string) func(machine) bool {
	return func(m machine) bool { return m.site == site }
}

// nodes returns the servers with a property.
func (d *design) nodes(has func(machine) bool) (nodes []int) {
	for node, m := range d.machines {
		if has(m) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// among returns those of some servers that have a property.
func (d *design) among(nodes []int, has func(machine) bool) []int {
	return slices.DeleteFunc(slices.Clone(nodes), func(node int) bool { return !has(d.machines[node]) })
}

// firstLeader returns the server that leads before the fault.
func (d *design) firstLeader() int {
	if d.leaderAt != nil {
		return *d.leaderAt
	}
	members := d.nodes(isMember)
	if d.preferred != "" {
		members = d.among(members, inSite(d.preferred))
	}
	return members[0]
}

// taken returns the servers that a case crashes or cuts off.
func (d *design) taken(c Case) []int {
	switch c.Scope {
	case Leader:
		return []int{d.firstLeader()}
	case Server:
		node, _ := strconv.Atoi(strings.TrimPrefix(c.Target, "n"))
		return []int{node}
	case Zone:
		return d.nodes(func(m machine) bool { return m.site+"."+m.zone == c.Target })
	case Site:
		return d.nodes(inSite(c.Target))
	case Several:
		return c.Servers
	}
	return nil
}

func isCutOffWithSite(c Case, client string) bool {
	return c.Kind == CutOff && c.Scope == Site && c.Target == client
}

// reachable returns the running servers that a site's clients can reach in a case. Those servers also reach each other.
func (d *design) reachable(c Case, client string) []int {
	taken := d.taken(c)
	if isCutOffWithSite(c, client) {
		return taken
	}
	all := d.nodes(func(machine) bool { return true })
	others := slices.DeleteFunc(all, func(node int) bool { return slices.Contains(taken, node) })
	// A single server is cut off only from the other servers, if there are any. Clients use the side that works.
	if c.Kind == CutOff && c.Scope != Site && len(others) > 0 && d.verdict(others) == No {
		return taken
	}
	return others
}

// checkCases requires a case for the loss of each server, zone and site.
func (d *design) checkCases(t *testing.T, rows []*Row) {
	for node, m := range d.machines {
		groups := [][]int{{node}, d.nodes(inSite(m.site))}
		if m.zone != "" {
			groups = append(groups, d.nodes(func(other machine) bool { return other.site == m.site && other.zone == m.zone }))
		}
		for _, group := range groups {
			losesGroup := func(row *Row) bool { return row.Kind == Lost && slices.Equal(d.taken(row.Case), group) }
			assert.True(t, slices.ContainsFunc(rows, losesGroup), "no case loses the servers %v", group)
		}
	}
}

func (d *design) checkRow(t *testing.T, row *Row) {
	if row.Leader != nil {
		moved := *d
		moved.leaderAt = row.Leader
		d = &moved
	}
	// A site that is cut off does not count against the service, unless it has all clients.
	counted := slices.DeleteFunc(slices.Clone(d.clients), func(site string) bool {
		return isCutOffWithSite(row.Case, site) && len(d.clients) > 1
	})
	reachable := d.reachable(row.Case, counted[0])
	want := d.verdict(reachable)
	assert.Empty(t, row.Violated, row.Command)
	if !assert.Equal(t, want, row.Survives, "%s: %s\n%s", row.Name, row.Why, row.Command) || want != Yes {
		return
	}

	if d.protocol != "quorum" {
		assert.Subset(t, d.possibleLeaders(reachable), row.Leaders, "%s: the site of the leader\n%s", row.Name, row.Command)
	}
	for _, site := range counted {
		i := slices.IndexFunc(row.Sites, func(s SiteRow) bool { return s.Site == site })
		require.GreaterOrEqual(t, i, 0, "%s has no latencies from %s", row.Name, site)
		checkLatency(t, row, "get from "+site, row.Sites[i].Get, d.latencies(site, d.read, reachable, row.Leaders))
		checkLatency(t, row, "put from "+site, row.Sites[i].Put, d.latencies(site, d.write, reachable, row.Leaders))
	}
}

// checkLatency compares the range of the medians with that of the computed latencies.
func checkLatency(t *testing.T, row *Row, what string, got *Latency, want []float64) {
	const tolerance = 0.05
	where := fmt.Sprintf("%s: %s: got %+v, want %v\n%s", row.Name, what, got, want, row.Command)
	require.NotNil(t, got, where)
	require.NotEmpty(t, want, where)
	assert.InEpsilon(t, slices.Min(want), got.Low, tolerance, where)
	assert.InEpsilon(t, slices.Max(want), got.High, tolerance, where)
}

// verdict says what some servers can serve by themselves.
func (d *design) verdict(reachable []int) Verdict {
	var reads, writes bool
	switch d.protocol {
	case "quorum":
		reads = d.coordinators(d.read, reachable) != nil
		writes = d.coordinators(d.write, reachable) != nil
	case "primary-backup":
		writes = d.hasPrimary(reachable)
		reads = writes
	default:
		writes = len(d.among(reachable, isVoter)) >= majority(d.nodes(isVoter))
		reads = writes
	}
	switch {
	case reads && writes:
		return Yes
	case reads:
		return ReadsOnly
	case writes:
		return WritesOnly
	}
	return No
}

func majority(nodes []int) int { return len(nodes)/2 + 1 }

// hasPrimary reports whether some servers of primary-backup can serve.
func (d *design) hasPrimary(reachable []int) bool {
	const viewService = 0
	backups := len(d.nodes(isMember)) - 1
	copies := len(d.among(reachable, isMember))
	keepsPrimary := slices.Contains(reachable, d.firstLeader())
	awaited := d.awaitedBackups(backups)
	if keepsPrimary && copies-1 >= awaited {
		return true // the view need not change, so the view service may be lost
	}
	// A write is on the primary and on the awaited backups, so one of those is left if fewer backups are lost.
	hasCompleteCopy := keepsPrimary || backups-copies < awaited
	hasEnoughBackups := !d.strict || copies-1 >= d.acks
	return slices.Contains(reachable, viewService) && hasCompleteCopy && hasEnoughBackups
}

// awaitedBackups returns how many of a view's backups must confirm a write.
func (d *design) awaitedBackups(backups int) int {
	if d.replication == "semi-sync" {
		return min(d.acks, backups)
	}
	return backups
}

// possibleLeaders returns the sites in which the leader may end up.
func (d *design) possibleLeaders(reachable []int) (sites []string) {
	candidates := d.among(reachable, isMember)
	preferred := d.among(candidates, inSite(d.preferred))
	switch {
	case slices.Contains(reachable, d.firstLeader()):
		candidates = []int{d.firstLeader()}
	case len(preferred) > 0:
		candidates = preferred
	case len(candidates) == 0: // a witness has nobody to hand over to
		candidates = d.among(reachable, isVoter)
	}
	for _, node := range candidates {
		sites = append(sites, d.machines[node].site)
	}
	return sites
}

// latencies returns the latency in ms of a site's operations, for each site in which an election has put the leader.
func (d *design) latencies(client, level string, reachable []int, leaders []string) (all []float64) {
	if d.protocol == "quorum" {
		return []float64{d.quorumLatency(client, level, reachable)}
	}
	replicas := d.among(reachable, isVoter)
	needed := majority(d.nodes(isVoter))
	if d.protocol == "primary-backup" {
		replicas = d.among(reachable, isMember)
		needed = 1 + d.awaitedBackups(len(replicas)-1)
	}
	for _, site := range leaders {
		for _, leader := range d.among(replicas, inSite(site)) {
			all = append(all, d.rtt[[2]string{client, site}]+d.wait(leader, replicas, needed))
		}
	}
	return all
}

// wait returns the time in ms until a server has heard from a number of replicas. It hears from itself at once.
func (d *design) wait(server int, replicas []int, needed int) float64 {
	times := make([]float64, len(replicas))
	for i, node := range replicas {
		if node != server {
			times[i] = d.rtt[[2]string{d.machines[server].site, d.machines[node].site}]
		}
	}
	slices.Sort(times)
	return times[needed-1]
}

// A demand is a number of responses that an operation needs from some replicas.
type demand struct {
	from   func(machine) bool
	needed int
}

// demands returns what a consistency level needs if a server coordinates the operation.
func (d *design) demands(level string, coordinator int) (all []demand) {
	local := inSite(d.machines[coordinator].site)
	switch level {
	case "one":
		return []demand{{isMember, 1}}
	case "quorum":
		return []demand{{isMember, majority(d.nodes(isMember))}}
	case "all":
		return []demand{{isMember, len(d.machines)}}
	case "local-one":
		return []demand{{local, 1}}
	case "local-quorum":
		return []demand{{local, majority(d.nodes(local))}}
	}
	for _, m := range d.machines { // each-quorum
		all = append(all, demand{inSite(m.site), majority(d.nodes(inSite(m.site)))})
	}
	return all
}

// coordinators returns the servers that can complete an operation at a level.
func (d *design) coordinators(level string, reachable []int) (able []int) {
	isUnmet := func(n demand) bool { return len(d.among(reachable, n.from)) < n.needed }
	for _, node := range reachable {
		if !slices.ContainsFunc(d.demands(level, node), isUnmet) {
			able = append(able, node)
		}
	}
	return able
}

// quorumLatency returns the latency in ms through the closest server that can complete an operation at a level. A client
// chooses its servers for reads and for writes separately.
func (d *design) quorumLatency(client, level string, reachable []int) float64 {
	able := d.coordinators(level, reachable)
	distance := func(node int) float64 { return d.rtt[[2]string{client, d.machines[node].site}] }
	coordinator := slices.MinFunc(able, func(a, b int) int { return int(distance(a) - distance(b)) })
	slowest := 0.0
	for _, n := range d.demands(level, coordinator) {
		slowest = max(slowest, d.wait(coordinator, d.among(reachable, n.from), n.needed))
	}
	return distance(coordinator) + slowest
}
