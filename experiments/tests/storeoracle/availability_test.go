package storeoracle

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"lightcone/internal/testkit/relation"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Once the faults have stopped changing and the protocol has settled, a store serves exactly what it claims to serve.
func TestRelationAvailabilityIsWhatClientsSee(t *testing.T) {
	for _, store := range stores() {
		t.Run(store.Name, func(t *testing.T) {
			relation.Relation[relation.Part]{
				Generate:   func(r *sim.Rand) []relation.Part { return drawOutage(r, store) },
				Check:      func(seed uint64, parts []relation.Part) error { return checkAvailability(store, seed, parts) },
				MinApplied: tier.Size(0.5, 0.8, 0.9),
			}.Test(t, tier.Offset(), tier.Size(12, 60, 500))
		})
	}
}

const (
	proberCount = 2 // the clients, which follow the servers

	faultsBegin = 3 * time.Second // every store has started by then
	faultsLast  = 3 * time.Second // at most
	settleTime  = 5 * time.Second
	replyTime   = 3 * time.Second        // longer than any timeout that is drawn
	probeGap    = 150 * time.Millisecond // the next probe waits this long for a reply, so that probes overload no server
)

var probedKeys = []string{"a", "b", "c", "d"}

// timedFault is a fault that begins, and ends unless the faults are frozen first.
type timedFault struct {
	begin, end sim.Action
	from, to   time.Duration // to is 0 if the fault lasts
	nodes      int           // the number of servers for which it was drawn
}

func (f timedFault) Kind() string { return fmt.Sprintf("%T", f.begin) }

func (f timedFault) String() string {
	if f.to == 0 {
		return fmt.Sprintf("{%v from %v}", f.begin, f.from)
	}
	return fmt.Sprintf("{%v from %v to %v}", f.begin, f.from, f.to)
}

func (f timedFault) isLastingCut() bool {
	_, isCut := f.begin.(sim.Cut)
	return isCut && f.to == 0
}

// drawOutage returns settings and faults for a store.
func drawOutage(r *sim.Rand, store declare.Protocol) (parts []relation.Part) {
	settings, nodes := drawSettings(r, store)
	for _, s := range settings {
		parts = append(parts, s)
	}
	freeze := faultsBegin + r.Duration(time.Millisecond, faultsLast)
	for i := range 1 + r.IntN(5) {
		f := timedFault{nodes: nodes}
		f.begin, f.end = drawFaultActions(r, fmt.Sprint("f", i), nodes)
		f.from = r.Duration(faultsBegin, freeze).Truncate(time.Millisecond)
		if to := f.from + r.Duration(time.Millisecond, faultsLast); to < freeze {
			f.to = to.Truncate(time.Millisecond)
		}
		parts = append(parts, f)
	}
	return parts
}

// drawFaultActions returns the actions that begin and end a fault.
func drawFaultActions(r *sim.Rand, name string, servers int) (begin, end sim.Action) {
	server := sim.NodeID(r.IntN(servers))
	switch r.IntN(7) {
	case 0, 1:
		return sim.Crash{Node: server}, sim.Recover{Node: server}
	case 2:
		return sim.Pause{Node: server}, sim.Resume{Node: server}
	case 3, 4:
		return sim.FullDisk{Name: name, Node: server}, sim.Heal{Name: name}
	}
	// The other nodes are on either side of the cut, or on neither, which makes it partial.
	cut := sim.Cut{Name: name, OneWay: r.Bool(0.3)}
	nodes := r.Perm(servers + proberCount)
	for i, id := range nodes {
		switch side := r.IntN(3); {
		case i == 0, i > 1 && side == 0:
			cut.From = append(cut.From, sim.NodeID(id))
		case i == 1, side == 1:
			cut.To = append(cut.To, sim.NodeID(id))
		}
	}
	return cut, sim.Heal{Name: name}
}

// probe is one operation, which a client first sends to a given server.
type probe struct {
	client, server sim.NodeID
	op             kv.Op
	redirects      int
	isDone, isOK   bool
}

// prober is a client that follows redirects, and never retries.
type prober struct{ *testbed }

func (prober) Init(*sim.Env)         {}
func (prober) Timeout(*sim.Env, any) {}

func (c prober) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	reply := m.(kv.Reply)
	p := c.probes[reply.ID-1]
	switch {
	case p.isDone:
	case reply.Status == kv.NotLeader && reply.Leader != sim.Nobody && p.redirects < c.servers:
		p.redirects++
		env.Send(reply.Leader, c.request(reply.ID))
	default:
		p.isDone = true
		p.isOK = reply.Status == kv.OK
	}
}

// testbed is a store with clients that the test drives.
type testbed struct {
	*sim.World
	in      declare.Instance
	servers int
	probes  []*probe // by request ID, from 1
}

func (b *testbed) request(id uint64) kv.Request {
	return kv.Request{ID: id, Op: b.probes[id-1].op, Window: id - 1}
}

func (b *testbed) send(client, server sim.NodeID, kind kv.Kind, key string) *probe {
	p := &probe{client: client, server: server, op: kv.Op{Kind: kind, Key: key}}
	b.probes = append(b.probes, p)
	id := uint64(len(b.probes))
	if kind == kv.Put {
		p.op.Value = fmt.Sprint("v", id)
	}
	must(b.Inject(client, server, b.request(id)))
	return p
}

func (b *testbed) runTo(t time.Duration) { must(b.RunUntil(sim.Time(t))) }

// must panics on an error, which the relation reports as a violation.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

func checkAvailability(store declare.Protocol, seed uint64, parts []relation.Part) error {
	var settings []setting
	var faults []timedFault
	for _, part := range parts {
		switch part := part.(type) {
		case setting:
			settings = append(settings, part)
		case timedFault:
			faults = append(faults, part)
		}
	}
	s, err := read(store, "duration: 1s\n", settings)
	if err != nil || len(faults) > 0 && faults[0].nodes != s.NodeCount() {
		return relation.Exemption("shrinking has removed a setting that another part needs")
	}
	plan, err := s.Plan(seed)
	must(err)
	b := &testbed{in: plan.Instance, servers: s.NodeCount()}
	claims := &versionedClaims{in: b.in, servers: b.servers}
	b.World, err = sim.New(sim.Config{
		Observers: []sim.Observer{claims}, Properties: []sim.Property{{Name: "serving version", Check: claims.check}},
		Seed: seed, Nodes: b.servers + proberCount, Servers: b.servers, FIFO: seed%2 == 0, Faults: []sim.Fault{scheduleOf(faults)},
		New: func(id sim.NodeID) sim.Process {
			if int(id) < b.servers {
				return b.in.New(id)
			}
			return prober{b}
		},
	})
	must(err)
	defer b.Close()
	b.writeDuringFaults(seed)
	b.runTo(faultsBegin + faultsLast + settleTime)

	kinds := []kv.Kind{kv.Get, kv.Put}
	if b.in.Covers != nil && !slices.Contains(store.Refuses, "delete") {
		kinds = append(kinds, kv.Delete)
	}
	// The probes themselves can change what a store serves, as when a write blocks on a full disk.
	const attempts = 4
	for range attempts {
		if rounds, isSteady := b.probeAll(kinds); isSteady {
			return errors.Join(b.compareServing(rounds[0], rounds[1]), b.compareCoverage(rounds))
		}
	}
	if !slices.ContainsFunc(faults, timedFault.isLastingCut) {
		return errors.New("the store's claims keep changing, although no link is cut")
	}
	return relation.Exemption("elections never end, since servers keep deposing each other across a partial or one-way partition")
}

// versionedClaims checks the promise of ServingVersion: between two faults, a store's claims change only with the version
// of a server.
type versionedClaims struct {
	in       declare.Instance
	servers  int
	versions []uint64 // by server, at the last step; nil if a fault has happened since
	claims   []bool   // Serving, and then ServesAt of each server
}

func (c *versionedClaims) Observe(e *sim.Event) {
	if e.Kind >= sim.Crashed || e.Kind == sim.Init {
		c.versions = nil
	}
}

func (c *versionedClaims) check(v sim.View) error {
	if c.in.ServingVersion == nil {
		return nil
	}
	versions := make([]uint64, c.servers)
	claims := []bool{c.in.Serving(v)}
	for id := range sim.NodeID(c.servers) {
		versions[id], _ = c.in.ServingVersion(v.Process(id))
		claims = append(claims, c.in.ServesAt(v, id))
	}
	if slices.Equal(versions, c.versions) && !slices.Equal(claims, c.claims) {
		return fmt.Errorf("the claims have changed from %v to %v, and no version has", c.claims, claims)
	}
	c.versions, c.claims = versions, claims
	return nil
}

func scheduleOf(faults []timedFault) (s sim.Schedule) {
	for _, f := range faults {
		s = append(s, sim.At{Time: sim.Time(f.from), Action: f.begin})
		if f.to > 0 {
			s = append(s, sim.At{Time: sim.Time(f.to), Action: f.end})
		}
	}
	slices.SortStableFunc(s, func(a, b sim.At) int { return cmp.Compare(a.Time, b.Time) })
	return s
}

// writeDuringFaults writes every key before the faults, and some keys during them, so that the replicas differ.
func (b *testbed) writeDuringFaults(seed uint64) {
	const interval = 200 * time.Millisecond
	r := sim.NewRand(seed, sim.ForStudy)
	write := func(key string) {
		b.send(sim.NodeID(b.servers+r.IntN(proberCount)), sim.NodeID(r.IntN(b.servers)), kv.Put, key)
	}
	b.runTo(faultsBegin - interval)
	for _, key := range probedKeys {
		write(key)
	}
	for t := faultsBegin; t < faultsBegin+faultsLast; t += interval {
		b.runTo(t)
		write(relation.Pick(&r, probedKeys...))
	}
}

// target is a key at a server.
type target struct {
	server sim.NodeID
	key    string
}

// round is one operation of a kind from each client, for each key at each server.
type round struct {
	probes  []*probe
	claimed map[target]float64 // the share that Covers expects to succeed; empty without Covers
}

// probeAll runs a round for each kind, and more if the store leaves some operations to chance. isSteady reports
// whether the store's claims stayed the same throughout.
func (b *testbed) probeAll(kinds []kv.Kind) (rounds []round, isSteady bool) {
	const repeatsByChance = 10
	servesAt := b.claimedServers()
	isSteady = true
	await := func(p *probe, deadline time.Duration) {
		for !p.isDone && b.NextTime() <= sim.Time(deadline) && b.Step() {
			isSteady = isSteady && (b.in.Covers != nil || b.claimedServers() == servesAt)
		}
		if !p.isDone {
			b.runTo(deadline)
		}
	}
	for repeats := 1; len(rounds) < repeats*len(kinds) && isSteady; {
		kind := kinds[len(rounds)%len(kinds)]
		r := round{claimed: b.claimedShares(kind)}
		for server := range sim.NodeID(b.servers) {
			for _, key := range probedKeys {
				for client := range sim.NodeID(proberCount) {
					p := b.send(sim.NodeID(b.servers)+client, server, kind, key)
					r.probes = append(r.probes, p)
					if b.View().Works(server) {
						await(p, b.Now().Sub(0)+probeGap)
					}
				}
			}
		}
		deadline := b.Now().Sub(0) + replyTime
		// A reply in a later round counts too. A new leader may hold reads until it has committed a write.
		for _, p := range r.probes {
			await(p, deadline)
		}
		isSteady = isSteady && b.claimedServers() == servesAt
		for at, share := range b.claimedShares(kind) {
			isSteady = isSteady && share == r.claimed[at]
			if share > 0 && share < 1 {
				repeats = repeatsByChance
			}
		}
		rounds = append(rounds, r)
	}
	return rounds, isSteady
}

// claimedServers returns the servers for which ServesAt holds, as a bit set.
func (b *testbed) claimedServers() (set uint64) {
	for id := range sim.NodeID(b.servers) {
		if b.in.ServesAt != nil && b.in.ServesAt(b.View(), id) {
			set |= 1 << id
		}
	}
	return set
}

// claimedShares returns the share of the operations of a kind that Covers expects to succeed, at the accessible servers.
func (b *testbed) claimedShares(kind kv.Kind) map[target]float64 {
	if b.in.Covers == nil {
		return nil
	}
	const trace = 1e-9 // of puts, which tell the store that the key has been written
	shares := map[target]float64{}
	for _, key := range probedKeys {
		coverage := b.in.Covers([]declare.Demand{
			{Operation: kind.String(), Key: key, Share: 1 - trace},
			{Operation: "put", Key: key, Share: trace},
		})
		for id := range sim.NodeID(b.servers) {
			if b.View().Accessible(id, b.servers) {
				shares[target{id, key}] = math.Round(1e6*(1-coverage.Unserved(b.View(), id))) / 1e6
			}
		}
	}
	return shares
}

// served is what the clients that are linked to a server got from it.
type served struct {
	someClient bool // all operations of some client succeeded
	allClients bool // all operations of all clients succeeded
	directly   bool // and none of them was redirected
}

func (b *testbed) servedAt(server sim.NodeID, probes []*probe) served {
	s := served{allClients: true, directly: true}
	for i := range proberCount {
		client := sim.NodeID(b.servers + i)
		if !b.View().Linked(client, server) {
			continue
		}
		allOK := true
		for _, p := range probes {
			if p.client == client && p.server == server {
				allOK = allOK && p.isOK
				s.directly = s.directly && p.redirects == 0
			}
		}
		s.someClient = s.someClient || allOK
		s.allClients = s.allClients && allOK
	}
	s.allClients = s.allClients && s.someClient
	s.directly = s.directly && s.allClients
	return s
}

// compareServing checks ServesAt, Serving and Available against the gets and puts.
func (b *testbed) compareServing(gets, puts round) error {
	probes := slices.Concat(gets.probes, puts.probes)
	v := b.View()
	var anywhere served
	areAllAccessible := true
	for id := range sim.NodeID(b.servers) {
		got := b.servedAt(id, probes)
		anywhere.someClient = anywhere.someClient || got.someClient
		anywhere.allClients = anywhere.allClients || got.allClients && !b.mayBeLuck(id, gets, puts)
		for client := range proberCount {
			areAllAccessible = areAllAccessible && v.Linked(id, sim.NodeID(b.servers+client))
		}
		if b.in.ServesAt == nil || !v.Accessible(id, b.servers) {
			continue
		}
		switch claim := b.in.ServesAt(v, id); {
		case claim && !got.someClient:
			return fmt.Errorf("ServesAt(%v) is true, but no client is served there", id)
		case !claim && got.directly && !b.mayBeLuck(id, gets, puts):
			return fmt.Errorf("ServesAt(%v) is false, but it serves every operation", id)
		}
	}
	switch claim := b.in.Available(v, b.servers); {
	case claim && !anywhere.someClient:
		return errors.New("the store is Available, but no client is served")
	case !claim && anywhere.allClients:
		return errors.New("the store is not Available, but every operation succeeds")
	}
	if b.in.Serving == nil {
		return nil
	}
	switch claim := b.in.Serving(v); {
	case claim && areAllAccessible && !anywhere.someClient: // Serving ignores the clients' links
		return errors.New("the store is Serving, but no client is served")
	case !claim && areAllAccessible && anywhere.allClients:
		return errors.New("the store is not Serving, but every operation succeeds")
	}
	return nil
}

// mayBeLuck reports whether Covers expects some operations to fail at a server, although none of the probes need to.
// They may fail by chance, or be for other keys. compareCoverage checks those claims.
func (b *testbed) mayBeLuck(server sim.NodeID, rounds ...round) bool {
	anyKey := []declare.Demand{{Operation: "get", Share: 0.5}, {Operation: "put", Share: 0.5}}
	if b.in.Covers == nil || b.in.Covers(anyKey).Unserved(b.View(), server) == 0 {
		return false
	}
	for _, r := range rounds {
		for at, share := range r.claimed {
			if at.server == server && share == 0 {
				return false
			}
		}
	}
	return true
}

// compareCoverage checks Covers. A store may or may not count an operation that succeeds after a redirect.
func (b *testbed) compareCoverage(rounds []round) error {
	type tally struct{ expected, variance, direct, redirected float64 }
	byChance := map[kv.Kind]tally{}
	for _, r := range rounds {
		for _, p := range r.probes {
			share, isClaimed := r.claimed[target{p.server, p.op.Key}]
			isDirect := p.isOK && p.redirects == 0
			switch {
			case !isClaimed || !b.View().Linked(p.client, p.server):
			case share == 1 && !p.isOK, share == 0 && isDirect:
				return fmt.Errorf("Covers expects a share of %v to succeed, but got %+v", share, *p)
			case share > 0 && share < 1:
				t := byChance[p.op.Kind]
				t.expected += share
				t.variance += share * (1 - share)
				if isDirect {
					t.direct++
				} else if p.isOK {
					t.redirected++
				}
				byChance[p.op.Kind] = t
			}
		}
	}
	for _, kind := range []kv.Kind{kv.Get, kv.Put, kv.Delete} {
		t := byChance[kind]
		margin := 5*math.Sqrt(t.variance) + 2 // the constant covers the skew of small counts
		if t.expected < t.direct-margin || t.expected > t.direct+t.redirected+margin {
			return fmt.Errorf("Covers is wrong about the chance of a %v: %+v", kind, t)
		}
	}
	return nil
}
