package consensus_test

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/consensus"
	"lightcone/protocols/etcdraft"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

const ms = time.Millisecond

// timing holds the timing parameters of a test's servers. The longest timeout is twice the shortest, as it always is in
// etcd's Raft.
type timing struct {
	servers int
	min     time.Duration
	tick    time.Duration // for etcd's Raft; 0 means the default
	beat    time.Duration // 0: the default
	preVote bool
}

// implementation is one of the two Raft implementations, which get the same tests.
type implementation struct {
	name string
	make func(testing.TB, timing) func(sim.NodeID) sim.Process
}

var implementations = []implementation{
	{"raft", func(t testing.TB, c timing) func(sim.NodeID) sim.Process {
		f, err := raft.Factory(raft.Config{Servers: c.servers, ElectionMin: c.min, Heartbeat: c.beat, PreVote: c.preVote})
		require.NoError(t, err)
		return f
	}},
	{"etcdraft", func(t testing.TB, c timing) func(sim.NodeID) sim.Process {
		cfg := etcdraft.Config{Servers: c.servers, ElectionMin: c.min, Heartbeat: c.beat, PreVote: c.preVote, Tick: c.tick}
		require.NoError(t, cfg.Validate())
		return func(id sim.NodeID) sim.Process { return etcdraft.New(id, cfg) }
	}},
}

// won describes the first election of a run: the time and the term in which a candidate got a majority.
type won struct {
	at   sim.Time
	term consensus.Term
}

func (w *won) Wants(k sim.Kind) bool { return k == sim.Note }

func (w *won) Observe(e *sim.Event) {
	if w.term != 0 {
		return
	}
	switch n := e.Value.(type) {
	case raft.Elected:
		w.at, w.term = e.Time, n.Term
	case etcdraft.Elected:
		w.at, w.term = e.Time, n.Term
	}
}

// elect runs a cluster, in which some servers are permanently down, until its first election or a time limit.
func elect(t testing.TB, cfg sim.Config, down int, until sim.Time) won {
	var first won
	cfg.Observers = []sim.Observer{&first}
	var crashes sim.Schedule
	for i := range down {
		crashes = append(crashes, sim.At{Time: 0, Action: sim.Crash{Node: sim.NodeID(cfg.Nodes - 1 - i)}})
	}
	cfg.Faults = []sim.Fault{crashes}
	w, err := sim.New(cfg)
	require.NoError(t, err)
	defer w.Close()
	for first.term == 0 && w.Now() < until {
		require.NoError(t, w.RunUntil(min(until, w.Now().Add(20*ms))))
	}
	return first
}

// uniform is a network whose delays are iid uniform.
type uniform struct{ min, max time.Duration }

func (u uniform) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	if p.From == p.To {
		return append(dst, sim.Copy{})
	}
	return append(dst, sim.Copy{Delay: u.min + time.Duration(r.Float64()*float64(u.max-u.min))})
}

// wan is the case of Ongaro's dissertation, chapter 9: timeouts in [300, 600] ms, one-way latencies in [30, 40] ms, five
// servers, none or one of them down, equal logs, all timers fresh at time 0.
func wan(t testing.TB, im implementation, down, n int) []float64 {
	tick := ms
	cfg := sim.Config{Nodes: 5, New: im.make(t, timing{servers: 5, min: 300 * ms, tick: tick}), Network: uniform{30 * ms, 40 * ms}}
	times := make([]float64, n)
	for i := range times {
		cfg.Seed = uint64(i)
		e := elect(t, cfg, down, sim.Time(time.Minute))
		require.NotZero(t, e.term)
		times[i] = float64(e.at) / 1e6
	}
	return times
}

// overWAN is the same case in the standalone model, without servers or a simulator.
func overWAN(up int) consensus.FirstElection {
	return consensus.FirstElection{Servers: 5, Up: up, Min: 300, Max: 600, Fast: 30, Slow: 40}
}

// summary holds the statistics of a sample.
type summary struct {
	n             int
	mean, se      float64
	sorted        []float64
	p10, p50, p90 float64
}

func summarize(xs []float64) summary {
	s := summary{n: len(xs), sorted: slices.Clone(xs)}
	slices.Sort(s.sorted)
	for _, x := range xs {
		s.mean += x / float64(len(xs))
	}
	for _, x := range xs {
		s.se += (x - s.mean) * (x - s.mean)
	}
	s.se = math.Sqrt(s.se/float64(s.n-1)) / math.Sqrt(float64(s.n))
	s.p10, s.p50, s.p90 = s.quantile(.1), s.quantile(.5), s.quantile(.9)
	return s
}

func (s summary) quantile(q float64) float64 { return s.sorted[int(q*float64(s.n))] }

// band returns the interval for a quantile from order statistics, with 4 standard errors on each side.
func (s summary) band(q float64) (lo, hi float64) {
	e := 4 * math.Sqrt(float64(s.n)*q*(1-q))
	at := func(k float64) float64 { return s.sorted[int(min(max(k, 0), float64(s.n-1)))] }
	return at(float64(s.n)*q - e), at(float64(s.n)*q + e)
}

func (s summary) String() string {
	return fmt.Sprintf("n %d, mean %.1f +- %.2f, p10 %.1f, p50 %.1f, p90 %.1f", s.n, s.mean, s.se, s.p10, s.p50, s.p90)
}

// Election times over a WAN match three references: the dissertation's figure (430.0 and 468.6 ms), an independent
// Monte Carlo simulation of 50,000 elections (428.9 and 467.4, with quantiles), and this package's model. Our Raft and
// etcd's also agree. In the full tier, means and medians must be within 1 %, 90th percentiles within 2 %, and the
// two implementations' means within 1 % of each other. Otherwise all must be within 4 standard errors.
func TestElectionTimeOverAWAN(t *testing.T) {
	cited := []struct {
		down           int
		mean, p50, p90 float64
	}{{0, 428.9, 408.8, 489.8}, {1, 467.4, 422.6, 561.1}}
	n := 500
	switch {
	case tier.IsFull():
		n = 50_000
	case long.Brief():
		n = 40
	}
	for _, c := range cited {
		r := sim.NewRand(1, uint64(c.down))
		drawn := make([]float64, max(20*n, 4000))
		for i := range drawn {
			drawn[i] = overWAN(5 - c.down).Run(&r).At
		}
		m := summarize(drawn)
		t.Logf("%d down, model:    %v", c.down, m)
		require.InDelta(t, c.mean, m.mean, 4*m.se+.01*c.mean)
		require.InEpsilon(t, c.p50, m.p50, .02)
		require.InEpsilon(t, c.p90, m.p90, .03)
		var means []summary
		for _, im := range implementations {
			s := summarize(wan(t, im, c.down, n))
			t.Logf("%d down, %-9s %v", c.down, im.name+":", s)
			means = append(means, s)
			require.InDelta(t, m.mean, s.mean, 4*math.Hypot(s.se, m.se)+.002*m.mean, "%s; 0.2 %% for ticks, and for timers that etcd does not draw again", im.name)
			for _, q := range []float64{.1, .5, .9} {
				lo, hi := s.band(q)
				require.True(t, lo*.995 <= m.quantile(q) && m.quantile(q) <= hi*1.005, "%s: p%g of the model is %.1f, want between %.1f and %.1f", im.name, 100*q, m.quantile(q), lo, hi)
			}
			if tier.IsFull() {
				require.Less(t, s.se, .005*s.mean)
				require.InEpsilon(t, c.mean, s.mean, .01, im.name)
				require.InEpsilon(t, c.p50, s.p50, .01, im.name)
				require.InEpsilon(t, c.p90, s.p90, .02, im.name)
			}
		}
		a, b := means[0], means[1]
		tolerance := 4 * math.Hypot(a.se, b.se)
		if tier.IsFull() {
			tolerance = .01 * a.mean
		}
		require.InDelta(t, a.mean, b.mean, tolerance, "ours and etcd's")
	}
}

// splits counts the runs in which the first election elects nobody.
func splits(t testing.TB, im implementation, n, s int, l float64, runs int) int {
	latency := time.Duration(l * float64(time.Second))
	cfg := sim.Config{Nodes: n, New: im.make(t, timing{servers: n, min: time.Second, tick: 20 * ms, beat: 300 * ms}), Network: sim.ConstantDelay(latency)}
	split := 0
	for i := range runs {
		cfg.Seed = uint64(i)
		if e := elect(t, cfg, n-s, sim.Time(2*time.Second+3*latency)); e.term != 1 {
			split++
		}
	}
	return split
}

// Split votes are as frequent as the formula predicts. The case names give the validated values in parentheses.
func TestSplitVotes(t *testing.T) {
	tests := []struct {
		n, s int
		l    float64
		want float64
	}{
		{5, 4, .01, .00059}, {5, 4, .1, .0523}, {5, 4, .2, .1808},
		{5, 3, .1, .2710}, {5, 3, .2, .4880},
		{9, 5, .1, math.NaN()},
	}
	runs := 300
	switch {
	case tier.IsFull():
		runs = 20_000
	case long.Brief():
		runs = 15
	}
	for _, tt := range tests {
		p := consensus.SplitVote(tt.n, tt.s, tt.l)
		if !math.IsNaN(tt.want) {
			require.InDelta(t, tt.want, p, .00005)
		}
		for _, im := range implementations {
			k := splits(t, im, tt.n, tt.s, tt.l, runs)
			t.Logf("n=%d s=%d l=%g: formula %.5f, %s %.5f of %d", tt.n, tt.s, tt.l, p, im.name, float64(k)/float64(runs), runs)
			require.InDelta(t, p, float64(k)/float64(runs), 4*math.Sqrt(p*(1-p)/float64(runs))+.5/float64(runs), im.name)
		}
	}
}

// The formula also holds for the standalone model, in which only the delays are fixed.
func TestSplitVotesOfTheModel(t *testing.T) {
	const runs = 40_000
	for _, l := range []float64{.1, .2} {
		m := consensus.FirstElection{Servers: 5, Up: 4, Min: 1, Max: 2, Fast: l, Slow: l}
		r := sim.NewRand(2, sim.ForStudy)
		split := 0
		for range runs {
			if m.Run(&r).Term > 1 {
				split++
			}
		}
		p := consensus.SplitVote(5, 4, l)
		require.InDelta(t, p, float64(split)/runs, 4*math.Sqrt(p*(1-p)/runs))
	}
	require.Equal(t, 1.0, consensus.SplitVote(5, 5, 1))
}

// The design rule says that a timeout range of ten times the one-way latency keeps split votes below 40 % for up to
// nine servers, however many are down. The exception is a bare majority of five out of eight or nine, where the rate is
// 40.95 %.
func TestDesignRule(t *testing.T) {
	worst := 0.0
	for n := 1; n <= 9; n++ {
		for s := n/2 + 1; s <= n; s++ {
			worst = max(worst, consensus.SplitVote(n, s, .1))
			if n < 8 || s > 5 {
				require.Less(t, consensus.SplitVote(n, s, .1), .4)
			}
		}
	}
	require.InDelta(t, 1-math.Pow(.9, 5), worst, 1e-9, "five of nine: nobody else may stand within the latency")
}

// PreVote adds one round trip to an election (Ongaro, section 9.6). That is exact if latency is constant and the same
// server becomes a candidate at the same time.
func TestPreVoteAddsARoundTrip(t *testing.T) {
	const latency = 10 * ms
	for _, im := range implementations {
		compared := 0
		for seed := range uint64(30) {
			var at [2]won
			for i, pre := range []bool{false, true} {
				cfg := sim.Config{Seed: seed, Nodes: 5, New: im.make(t, timing{servers: 5, min: 400 * ms, tick: 5 * ms, preVote: pre}), Network: sim.ConstantDelay(latency)}
				at[i] = elect(t, cfg, 0, sim.Time(5*time.Second))
			}
			if at[0].term == 1 && at[1].term == 1 {
				require.Equal(t, 2*latency, at[1].at.Sub(at[0].at), "%s, seed %d", im.name, seed)
				compared++
			}
		}
		require.Greater(t, compared, 20, im.name)
	}
}
