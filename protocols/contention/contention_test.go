package contention_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/models/dist"
	"lightcone/protocols/contention"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

const ms = time.Millisecond

// blog has the backoff settings from Brooker's blog post.
func blog(p contention.Policy) contention.Config {
	return contention.Config{Policy: p, Base: 5 * ms, Cap: 2 * time.Second}
}

func config(clients int, c contention.Config, n sim.Network) sim.Config {
	return sim.Config{Nodes: clients + 1, New: contention.New(c), Network: n, Properties: contention.Properties()}
}

// hop is the network from the blog post: a message takes |N(10, 2)| ms.
type hop struct{}

var hopDelay = dist.Normal{Mean: 10e6, SD: 2e6}

func (hop) Route(dst []sim.Copy, _ *sim.Packet, r *sim.Rand) []sim.Copy {
	return append(dst, sim.Copy{Delay: time.Duration(math.Abs(hopDelay.Sample(r)))})
}

// run returns the results of a run.
func run(t *testing.T, cfg sim.Config) contention.Total {
	t.Helper()
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	return contention.Sum(w.View())
}

func Example() {
	cfg := config(3, blog(contention.Exponential), sim.ConstantDelay(10*ms))
	w, err := sim.New(cfg)
	if err != nil {
		fmt.Println(err)
		return
	}
	w.Run()
	for _, u := range w.View().Process(0).(*contention.Row).Updates {
		fmt.Printf("%v made version %d from %d\n", u.By, u.Made, u.From)
	}
	t := contention.Sum(w.View())
	fmt.Println(t.Calls, "calls until", time.Duration(t.Ended))
	// Output:
	// n1 made version 1 from 0
	// n2 made version 2 from 1
	// n3 made version 3 from 2
	// 6 calls until 150ms
}

// The reference values come from an independent implementation of the blog's model: the time until the last client has
// written, and the number of write calls. Each is a mean of 1000 runs. With 1000 runs, ours agree within 1 % for calls
// and 2 % for time. With fewer runs, four standard errors are allowed in addition.
func TestBrooker(t *testing.T) {
	for _, c := range contention.Brooker() {
		t.Run(fmt.Sprintf("%d clients, %s", c.Clients, c.Policy), func(t *testing.T) {
			runs := tier.Size(2000, 2000, 10_000) / c.Clients
			if long.Brief() {
				runs /= 4
			}
			var took, calls sample
			for seed := range uint64(runs) {
				cfg := config(c.Clients, blog(c.Policy), hop{})
				cfg.Seed = seed + 1
				total := run(t, cfg)
				took.add(float64(total.Ended) / 1e6)
				calls.add(float64(total.Calls))
			}
			t.Logf("time %.1f ms ± %.1f, want %.1f (%+.2f %%); calls %.2f ± %.2f, want %.1f (%+.2f %%)", took.mean(), took.error(), c.MS,
				100*(took.mean()/c.MS-1), calls.mean(), calls.error(), c.Calls, 100*(calls.mean()/c.Calls-1))
			slack := 4.0
			if runs >= 1000 {
				slack = 0
			}
			require.InDelta(t, c.MS, took.mean(), 0.02*c.MS+slack*took.error())
			require.InDelta(t, c.Calls, calls.mean(), 0.01*c.Calls+slack*calls.error())
		})
	}
}

// The standalone Race model has the same means. With constant hops and waits it is exact: one of the remaining clients
// writes in each round.
func TestRace(t *testing.T) {
	for _, want := range contention.Brooker()[:5] {
		race := contention.Race{Clients: want.Clients, Policy: want.Policy, Base: 5, Cap: 2000, Hop: func(r *sim.Rand) float64 { return math.Abs(hopDelay.Sample(r)) / 1e6 }}
		var took, calls sample
		for i := range uint64(400) {
			r := sim.NewRand(i)
			e, c := race.Run(&r)
			took.add(e)
			calls.add(float64(c))
		}
		require.InDelta(t, want.MS, took.mean(), 0.02*want.MS+4*took.error(), want.Policy)
		require.InDelta(t, want.Calls, calls.mean(), 0.01*want.Calls+4*calls.error(), want.Policy)
	}
	r := sim.NewRand(1)
	ended, calls := contention.Race{Clients: 7, Policy: contention.Fixed, Base: 5, Cap: 2000, Hop: func(*sim.Rand) float64 { return 10 }}.Run(&r)
	require.Equal(t, 28, calls)
	require.InDelta(t, 7*40+6*5.0, ended, 1e-9)
}

// sample is a set of numbers with its mean and standard error.
type sample struct{ n, sum, squares float64 }

func (s *sample) add(x float64) { s.n, s.sum, s.squares = s.n+1, s.sum+x, s.squares+x*x }
func (s *sample) mean() float64 { return s.sum / s.n }
func (s *sample) error() float64 {
	m := s.mean()
	return math.Sqrt((s.squares/s.n - m*m) / (s.n - 1))
}

// If every hop takes the same time, clients without jitter stay in lockstep forever. One of the remaining clients
// writes in each round, which takes four hops plus the wait. That makes n(n+1)/2 calls for any wait, and the last
// client waits after each of its n-1 rejections.
func TestInStep(t *testing.T) {
	const hop = 10 * ms
	waits := func(p contention.Policy, refusals int) (sum time.Duration) {
		v := 5 * ms
		for range refusals {
			switch v = min(2*v, 2*time.Second); p {
			case contention.Fixed:
				sum += 5 * ms
			case contention.Exponential:
				sum += v
			}
		}
		return sum
	}
	for _, p := range []contention.Policy{contention.None, contention.Fixed, contention.Exponential} {
		for _, n := range []int{1, 2, 7, 20} {
			got := run(t, config(n, blog(p), sim.ConstantDelay(hop)))
			want := contention.Total{Done: n, Calls: n * (n + 1) / 2, Ended: sim.Local(time.Duration(4*n)*hop + waits(p, n-1))}
			require.Equal(t, want, got, "%d clients, %s", n, p)
		}
	}
	jittered := run(t, config(20, blog(contention.FullJitter), sim.ConstantDelay(hop)))
	require.Less(t, jittered.Calls, 210)
}

func TestProperties(t *testing.T) {
	for _, p := range contention.Policies() {
		t.Run(string(p), func(t *testing.T) { simtest.Run(t, config(12, blog(p), hop{}), simtest.Options{Runs: 10}) })
	}
}

// Every planted bug is caught by its expected property.
func TestBugsAreCaught(t *testing.T) {
	for _, c := range []struct {
		bug      contention.Bug
		violated string
	}{
		{contention.NoCheck, "no update is lost"},
		{contention.CheckThenAct, "the version increases by one"},
		{contention.StaleRetry, "every client has written"},
		{contention.Impatient, "each client writes once"},
	} {
		t.Run(string(c.bug), func(t *testing.T) {
			bugged := blog(contention.FullJitter)
			bugged.Bug = c.bug
			cfg := config(12, bugged, hop{})
			cfg.Until = sim.Time(20 * time.Second)
			w, err := sim.New(cfg)
			require.NoError(t, err)
			var violated []string
			for _, p := range w.Run().Properties {
				if p.Verdict != sim.Pass && p.Mode != sim.Sometimes && (p.Mode == sim.Always || w.Result().Verdict == sim.Liveness) {
					violated = append(violated, p.Name)
				}
			}
			require.Equal(t, []string{c.violated}, violated)
		})
	}
}

// twice delivers every message twice, the second time later.
type twice struct{}

func (twice) Route(dst []sim.Copy, _ *sim.Packet, r *sim.Rand) []sim.Copy {
	return append(dst, sim.Copy{Delay: r.Duration(8*ms, 12*ms)}, sim.Copy{Delay: r.Duration(8*ms, 40*ms)})
}

// The package assumes that messages are not duplicated. With duplicates, a client's write is first accepted and then
// rejected, so the client writes again.
func TestCopiesAreNotSurvived(t *testing.T) {
	violated := 0
	for seed := range uint64(20) {
		cfg := config(6, blog(contention.FullJitter), twice{})
		cfg.Seed, cfg.Until = seed, sim.Time(5*time.Second)
		w, err := sim.New(cfg)
		require.NoError(t, err)
		if w.Run().Verdict == sim.Violation {
			require.ErrorContains(t, w.Err(), "each client writes once")
			violated++
		}
	}
	require.Positive(t, violated)
}

func TestClientHandlers(t *testing.T) {
	r := simtest.Record(t, contention.New(blog(contention.Exponential))(1), 1, 3)
	require.Equal(t, []simtest.Sent{{To: 0, Message: contention.Read{}}}, r.Init().Sends)
	require.Equal(t, []simtest.Sent{{To: 0, Message: contention.Write{From: 4}}}, r.Receive(0, contention.Version{Number: 4}).Sends)
	require.Equal(t, []simtest.Armed{{After: 10 * ms}}, r.Receive(0, contention.Written{}).Timers)
	r.Receive(0, contention.Version{Number: 5})
	require.Equal(t, []simtest.Armed{{After: 20 * ms}}, r.Receive(0, contention.Written{}).Timers, "the second refusal")
	r.Receive(0, contention.Version{Number: 6})
	require.Equal(t, simtest.Effects{}, r.Receive(0, contention.Written{Accepted: true}))
}

func TestContract(t *testing.T) {
	simtest.TestProcess(t, config(12, blog(contention.Decorrelated), hop{}))
}

// TestDigest pins the digest of seed 1.
func TestDigest(t *testing.T) {
	cfg := config(20, blog(contention.FullJitter), hop{})
	cfg.Seed = 1
	simtest.Determinism(t, cfg)
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.Equal(t, "3292ee0345b4b8a2", fmt.Sprintf("%016x", w.Run().Digest))
}

func TestErrors(t *testing.T) {
	err := contention.Config{Policy: "never", Bug: "none"}.Validate()
	require.EqualError(t, err, `contention: Config.Bug is "none", want none or one of no-check check-then-act stale-retry impatient`+"\n"+
		`contention: Config.Policy is "never", want one of none fixed exponential equal-jitter full-jitter decorrelated`)
	err = contention.Config{Policy: contention.FullJitter, Base: -1, Cap: -2}.Validate()
	require.ErrorContains(t, err, "contention: Config: kv: FullJitter.Base is -1ns, want 0 or more")
	require.NoError(t, blog(contention.None).Validate())
}
