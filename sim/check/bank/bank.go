package bank

import (
	"fmt"
	"maps"
	"math/big"
	"slices"

	"lightcone/internal/text/spell"
	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
)

// Options configures a check.
type Options struct {
	// Total is the sum of all balances. The default is the total that was read before the first transfer began. Without
	// such a read, the reads must agree with the most common total, and the verdict is at best undecided.
	Total *int64
	// Accounts lists the accounts. The default is those of the first read and of all transfers.
	Accounts []string
	// NegativeBalances allows an account to be overdrawn.
	NegativeBalances bool
}

// read is a read that succeeded.
type read struct {
	*jepsen.Op
	balances map[string]any
	total    *big.Int // a sum of 64-bit balances can overflow
	partial  bool     // the total omits a balance that is not a whole number
}

// Check checks that every read has the right total, only known accounts, and no balance that is null or negative. As in
// Jepsen, a read may omit an empty account.
// If there is no violation, the verdict is undecided when no read succeeded, a read is not a map, or the total is unknown.
func Check(h jepsen.History, o Options) jepsen.Report {
	report := jepsen.Report{Name: "bank"}
	reads, malformed := readsOf(h)
	total, source := o.total(h, reads)
	accounts := o.accounts(h, reads)
	wrong := 0
	for _, r := range reads {
		problem := r.problem(total, source, accounts, o.NegativeBalances)
		if problem == "" {
			continue
		}
		if wrong == 0 {
			report.Verdict, report.Detail, report.At = check.Violated, problem, r.Return
		}
		const examples = 5
		if wrong++; wrong <= examples {
			report.Explanation += problem + "\n  " + spell.Shorten(jepsen.Text(r.Result), 400, "…") + "\n"
		}
	}
	switch {
	case wrong > 0:
		report.Detail += fmt.Sprintf("; wrong reads: %d of %d", wrong, len(reads))
	case malformed != nil:
		report.Detail = fmt.Sprintf("%v returned %s, want a map from accounts to balances", malformed, spell.Shorten(jepsen.Text(malformed.Result), 60, "…"))
	case len(reads) == 0:
		report.Detail = "no read succeeded"
	case source == guessed:
		report.InitialUnknown = true
		report.Detail = fmt.Sprintf("%s had the total %d, but none returned before the first transfer began, so the right total is unknown",
			brief.Count(len(reads), "read"), total)
	default:
		report.Verdict, report.Detail = check.Holds, fmt.Sprintf("%s had the total %d", brief.Count(len(reads), "read"), total)
	}
	return report
}

// readsOf returns the reads that succeeded, and the first whose result is not a map.
func readsOf(h jepsen.History) (reads []read, malformed *jepsen.Op) {
	for i := range h {
		op := &h[i]
		if op.F != "read" || op.Outcome != check.OK {
			continue
		}
		balances, ok := op.Result.(map[string]any)
		if !ok {
			if malformed == nil {
				malformed = op
			}
			continue
		}
		r := read{Op: op, balances: balances, total: new(big.Int)}
		for _, balance := range balances {
			n, whole := balance.(int64)
			r.total.Add(r.total, big.NewInt(n))
			r.partial = r.partial || !whole
		}
		reads = append(reads, r)
	}
	return reads, malformed
}

// guessed is the source of a total that no read before the first transfer shows.
const guessed = " (the most common total)"

// total returns the total that every read must have, and its source unless the caller gave it. The most common total is
// only the last resort: once money is lost, most reads may agree on the wrong total.
func (o Options) total(h jepsen.History, reads []read) (total *big.Int, source string) {
	if o.Total != nil {
		return big.NewInt(*o.Total), ""
	}
	began := sim.Never
	for _, op := range h {
		if op.F == "transfer" && op.Outcome != check.Failed {
			began = min(began, op.Invoke)
		}
	}
	whole := slices.DeleteFunc(slices.Clone(reads), func(r read) bool { return r.partial })
	source = guessed
	if early := slices.DeleteFunc(slices.Clone(whole), func(r read) bool { return r.Return >= began }); len(early) > 0 {
		whole, source = early, " (the total before any transfer)"
	}
	total = new(big.Int)
	count, most := map[string]int{}, 0
	for _, r := range whole {
		text := r.total.String()
		if count[text]++; count[text] > most {
			total, most = r.total, count[text]
		}
	}
	return total, source
}

func (o Options) accounts(h jepsen.History, reads []read) map[string]bool {
	known := map[string]bool{}
	for _, name := range o.Accounts {
		known[name] = true
	}
	if len(known) > 0 || len(reads) == 0 {
		return known
	}
	for name := range reads[0].balances {
		known[name] = true
	}
	for _, op := range h {
		if transfer, ok := op.Value.(map[string]any); ok && op.F == "transfer" {
			known[fmt.Sprint(transfer["from"])], known[fmt.Sprint(transfer["to"])] = true, true
		}
	}
	return known
}

// problem describes what is wrong with a read, or returns "".
func (r read) problem(total *big.Int, source string, accounts map[string]bool, mayBeNegative bool) string {
	negative := ""
	for _, name := range slices.Sorted(maps.Keys(r.balances)) {
		switch balance, ok := r.balances[name].(int64); {
		case !accounts[name]:
			return fmt.Sprintf("unexpected account: %v returned the account %.60q", r.Op, name)
		case !ok:
			return fmt.Sprintf("invalid balance: %v returned %.60s for the account %.60q, want a whole number", r.Op, jepsen.Text(r.balances[name]), name)
		case balance < 0 && !mayBeNegative && negative == "":
			negative = fmt.Sprintf("negative balance: %v returned %d for the account %.60q", r.Op, balance, name)
		}
	}
	if r.total.Cmp(total) != 0 {
		return fmt.Sprintf("wrong total: the balances of %v sum to %d, want %d%s", r.Op, r.total, total, source)
	}
	return negative
}
