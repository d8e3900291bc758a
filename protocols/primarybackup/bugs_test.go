package primarybackup_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
	"lightcone/sim/check"
)

// faultPlan generates the faults for a seed and a number of servers.
type faultPlan func(servers int) func(seed uint64, cfg *sim.Config)

// verdict runs one seed, and returns the property or history check that failed, or "" if none did.
func verdict(t testing.TB, c pb.Config, l load, w faultPlan, seed uint64) (failed, detail string) {
	t.Helper()
	cfg := world(c, l)
	cfg.Seed = seed
	rec := kv.NewRecorder()
	cfg.Observers = []sim.Observer{rec}
	w(c.Servers)(seed, &cfg)
	run, err := sim.New(cfg)
	require.NoError(t, err)
	r := run.Run()
	for _, p := range r.Properties {
		if p.Verdict == sim.Violation {
			return p.Name, p.Detail
		}
	}
	require.NoError(t, r.Err)
	report := check.Linearizable(rec.History(r.Now), check.Options{})
	if report.Verdict != check.Holds {
		return report.Name, report.Detail
	}
	return "", ""
}

// longLease uses longer leases, so that clock drift has a visible effect.
func longLease(c pb.Config) pb.Config {
	c = leased(c)
	c.Lease = 700 * time.Millisecond
	return c
}

// small has few servers, so each failure has more impact.
func small(c pb.Config) pb.Config {
	c.Servers = 3
	return c
}

// hunt describes the runs that expose a planted bug, the number of seeds that it takes, and the check that fails.
type hunt struct {
	bug    pb.Bug
	cfg    pb.Config
	load   load
	in     faultPlan
	within uint64
	by     []string
}

var hunts = []hunt{
	{pb.LeaseWithoutMajority, witnessed(longLease(base()), 3), usual, longCuts, 40, []string{"one primary at a time"}},
	{pb.NaiveFailover, base(), usual, hostile, 5, []string{"no acknowledged write is lost"}},
	{pb.NoFencing, base(), usual, hostile, 10, []string{"logs agree", "no acknowledged write is lost"}},
	{pb.NoLeaseWait, leased(base()), usual, longCuts, 5, []string{"one primary at a time"}},
	{pb.NoDriftMargin, longLease(base()), usual, longCuts, 5, []string{"one primary at a time"}},
	{pb.LeaseByTimer, leased(base()), usual, hostile, 5, []string{"one primary at a time"}},
	{pb.UnleasedReads, leased(base()), roaming(), longCuts, 5, []string{"linearizable"}},
	{pb.StalePromotion, base(), usual, hostile, 5, []string{"views follow each other", "no acknowledged write is lost"}},
	{pb.EarlyReply, base(), usual, hostile, 5, []string{"no acknowledged write is lost"}},
	{pb.AckBeforeDurable, small(base()), usual, crashes, 10, []string{"no acknowledged write is lost"}},
	{pb.NoSessionsInTransfer, base(), usual, hostile, 5, []string{"stores agree"}},
	{pb.NoPreviousCheck, base(), usual, hostile, 5, []string{"logs agree"}},
	{pb.ViewNotPersisted, base(), usual, hostile, 5, []string{"views follow each other"}},
	{pb.PromiseNotPersisted, base(), usual, crashes, 5, []string{"views follow each other"}},
	{pb.ReignAfterRestart, base(), usual, hostile, 5, []string{"a view has one primary", "logs agree"}},
}

func TestBugsAreCaught(t *testing.T) {
	for _, h := range hunts {
		t.Run(string(h.bug), func(t *testing.T) {
			c := h.cfg
			c.Bug = h.bug
			for seed := uint64(1); seed <= h.within; seed++ {
				if failed, detail := verdict(t, c, h.load, h.in, seed); failed != "" {
					require.Contains(t, h.by, failed, detail)
					t.Logf("seed %d: %s: %s", seed, failed, detail)
					return
				}
			}
			t.Fatalf("no seed from 1 to %d shows it", h.within)
		})
	}
}

// The same runs pass without the bug.
func TestTheSameWithoutTheBug(t *testing.T) {
	for _, h := range hunts {
		t.Run(string(h.bug), func(t *testing.T) {
			for seed := uint64(1); seed <= h.within && !long.Brief(); seed++ {
				failed, detail := verdict(t, h.cfg, h.load, h.in, seed)
				require.Empty(t, failed, fmt.Sprint("seed ", seed, ": ", detail))
			}
		})
	}
}

// Every bug is in the table, or is left to hunts that are not tuned to it.
func TestEveryBugIsShown(t *testing.T) {
	untuned := []pb.Bug{pb.LeasesForgotten, pb.LeaseFromReceipt, pb.ProposedNotAwaited, pb.SwitchoverWithoutCatchUp}
	for _, b := range pb.Bugs() {
		hunted := slices.ContainsFunc(hunts, func(h hunt) bool { return h.bug == b })
		require.True(t, hunted || slices.Contains(untuned, b), b)
	}
}
