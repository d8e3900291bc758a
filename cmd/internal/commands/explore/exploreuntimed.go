package explore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/hunt/explore"
	"lightcone/internal/text/prose"
	"lightcone/sim"
	search "lightcone/sim/explore"
)

func (x *exploring) addUntimedFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.BoolVar(&x.Untimed, "untimed", false, "ignore time: any message may arrive next or never, and any timer may fire")
	f.IntVar(&x.bounds.Timeouts, "timeouts", 0, "with --untimed: pass once all runs with up to this many timeouts and faults are checked")
	f.StringToIntVar(&x.Timers, "timers", nil, "with --untimed: limit a kind of timer on its own, outside --timeouts: --timers heartbeat=2")
	f.IntSliceVar(&x.symmetric, "symmetric", nil, "with --untimed: these nodes are interchangeable, which the search checks: --symmetric 0,1,2")
	f.BoolVar(&x.Unreduced, "unreduced", false, "with --untimed: keep every message, count every timeout, and try only any order")
}

// validateUntimed reports the flags that belong to the other search.
func (x *exploring) validateUntimed(cmd *cobra.Command) error {
	var errs []error
	for _, name := range []string{"timeouts", "timers", "symmetric", "unreduced"} {
		if cmd.Flags().Changed(name) && !x.Untimed {
			errs = append(errs, fmt.Errorf("lightcone: --%s needs --untimed", name))
		}
	}
	if cmd.Flags().Changed("depth") && x.Untimed {
		errs = append(errs, errors.New("lightcone: --depth counts steps, which --untimed does not; use --timeouts"))
	}
	for _, id := range x.symmetric {
		if id < 0 || id >= search.MaxNodes {
			errs = append(errs, fmt.Errorf("lightcone: --symmetric has %d, want 0 to %d", id, search.MaxNodes-1))
		}
	}
	return errors.Join(errs...)
}

// applyUntimedDefaults replaces the defaults of the timed search.
func (x *exploring) applyUntimedDefaults(cmd *cobra.Command) {
	x.bounds.Depth = 0
	if !cmd.Flags().Changed("states") {
		x.bounds.States = 0
	}
	if !cmd.Flags().Changed("memory") {
		x.megabytes = search.DefaultUntimedMemory / 1e6
	}
	for _, id := range x.symmetric {
		x.Symmetric = append(x.Symmetric, sim.NodeID(id))
	}
}

// exploreUntimed runs an untimed search. An interrupt ends it like --time, with the bound that it has completed.
func (c *command) exploreUntimed(w *explore.World, x exploring) (*explore.Explored, error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second interrupt ends a search that is stuck in a handler

	line, stopProgress := c.StartProgress()
	defer stopProgress()
	began := time.Now()
	return w.Explore(x.bounds, func(states, completed int) bool {
		line.Set("%s: %d states; no violation in %s", w.Scenario.Name, states, search.Order{Completed: completed}.Runs())
		return ctx.Err() == nil && (x.time == 0 || time.Since(began) < x.time)
	})
}

// howUntimedEnded is howItEnded for an untimed search.
func howUntimedEnded(e *explore.Explored) string {
	switch {
	case e.Run != nil:
		return "in an untimed run of " + prose.Count(e.Run.Length(), "step")
	case e.Failure != nil:
		return "in the untimed search"
	case e.Verdict <= sim.Unseen:
		return "in " + e.Untimed.Orders[0].Runs()
	}
	found := "no violation in " + e.Untimed.Orders[0].Runs()
	switch e.Bound {
	case "":
		return found + ", but not everything was checked"
	case search.PendingBound:
		return found + "; then too many messages were in flight"
	case search.TimeBound:
		return found + "; then --time or an interrupt stopped the search"
	}
	return fmt.Sprintf("%s; then --%s stopped the search", found, e.Bound)
}

// printOrders prints how far the search came in each order.
func (c *command) printOrders(e *explore.Explored) {
	fmt.Fprintln(c.Out)
	t := cli.Table{}
	t.Row("order", "states", "timeouts and faults completed")
	for _, o := range e.Untimed.Orders {
		completed := fmt.Sprint(o.Completed)
		switch {
		case o.Exhausted:
			completed = "any number"
		case o.Completed < 0:
			completed = "none"
		}
		if o.Name == e.Untimed.FoundIn {
			completed += "; then it found this run"
		}
		t.Row(o.Name, fmt.Sprint(o.States), completed)
	}
	c.PrintTable(t)
	fmt.Fprintln(c.Out)
}

// printUnchecked prints what an untimed search could not explore, and what it did not reach.
func (c *command) printUnchecked(e *explore.Explored) {
	u := e.Untimed
	const limit = 8
	for _, what := range prose.Truncated(u.BlindSpots, limit) {
		fmt.Fprintf(c.Out, "blind spot: %s\n", what)
	}
	if u.BeyondBounds != "" {
		fmt.Fprintf(c.Out, "beyond the bounds: %s\n", u.BeyondBounds)
	}
	if e.Failure != nil {
		return
	}
	for _, process := range u.Opaque {
		c.Note("%s holds a function, so its states cannot be compared; if the function has no variables, tag its field `explore:\"-\"`", process)
	}
	if len(u.UnreachedRoles) > 0 {
		fmt.Fprintf(c.Out, "roles not reached: %s\n", strings.Join(u.UnreachedRoles, ", "))
	}
	if len(u.UnreachedMessages) > 0 {
		fmt.Fprintf(c.Out, "messages not reached: %s\n", strings.Join(u.UnreachedMessages, ", "))
	}
	if len(u.TimerKinds) > 0 {
		fmt.Fprintf(c.Out, "kinds of timers: %s\n", strings.Join(u.TimerKinds, ", "))
	}
}
