package lessons

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/input/amount"
	"lightcone/internal/studies"
	"lightcone/internal/text/readable"
	"lightcone/protocols/quorum"
)

// ClockDrift returns the study clock-drift, which says when the skew reaches its limit.
func ClockDrift(d studies.Declared) scenario.Study { return clockDrift{d} }

type clockDrift struct{ studies.Declared }

// Findings returns the sentence with which the results of a run open. It returns nil without a skew limit.
func (clockDrift) Findings(o *scenario.Outcome) []string {
	i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == "time to skew limit" })
	if i < 0 {
		return nil
	}
	limit := amount.Short(time.Duration(o.Plan.Scenario.Clocks.SkewLimit))
	length := amount.Short(time.Duration(o.Result.Now))
	if o.Measures[i].Above {
		return []string{fmt.Sprintf("The clocks are never %s apart in this run of %s.", limit, length)}
	}
	return []string{fmt.Sprintf("The clocks are %s apart after %.10gs.", limit, readable.Round(o.Measures[i].Value, 4))}
}

const (
	staleReads = "stale_reads"
	meanSkew   = "mean_clock_skew" // in milliseconds

	// ordinaryPPM is the difference in rate between a quartz clock that is 10 ppm fast and one that is 10 ppm slow.
	ordinaryPPM = 20
)

// LastWriteWins returns the study last-write-wins, which relates stale reads to the clock skew.
func LastWriteWins(d studies.Declared) scenario.Study {
	return lesson{
		Declared: d,
		factors:  []string{"clocks.drift"},
		metrics:  []string{staleReads, meanSkew},
		answer:   staleBySkew,
	}
}

func staleBySkew(all points) string {
	slices.SortStableFunc(all, func(a, b point) int { return cmp.Compare(a.mean[meanSkew], b.mean[meanSkew]) })
	stale := slices.DeleteFunc(slices.Clone(all), func(p point) bool { return p.mean[staleReads] == 0 })
	if len(stale) == 0 {
		return fmt.Sprintf("No read is stale in these runs, at a mean clock skew of up to %s.", all.last().text[meanSkew])
	}
	if !onlySkewMisorders(stale[0]) {
		return ""
	}
	least := stale[0]
	text := fmt.Sprintf("Although R + W > N, %s of reads are stale at a mean clock skew of %s", least.text[staleReads], least.text[meanSkew])
	if len(stale) > 1 {
		text += fmt.Sprintf(", and %s at %s", stale.last().text[staleReads], stale.last().text[meanSkew])
	}
	// The runs are too short for ordinary clocks to drift that far, which would make such clocks look safe.
	skew := least.mean[meanSkew] * float64(time.Millisecond)
	wait := time.Duration(skew * 1e6 / ordinaryPPM)
	text += ". A newer write loses to an older one if its server's clock is behind."
	return text + fmt.Sprintf(" Ordinary clocks, whose rates differ by %d ppm, reach a skew of %s after %s without synchronization.",
		ordinaryPPM, least.text[meanSkew], runreport.Brief(wait))
}

// onlySkewMisorders reports whether R + W > N would rule out stale reads if the clocks agreed.
func onlySkewMisorders(p point) bool {
	q, ok := p.Params.(*quorum.Params)
	if !ok || len(p.Faults) > 0 || q.Bug != "" {
		return false
	}
	countsReplicas := !q.Sloppy && len(q.Votes) == 0 && q.ReadLevel == "" && q.WriteLevel == ""
	overlaps := countsReplicas && q.Read+q.Write > q.Replicas
	hasFineStamps := q.Versions == "wall" && q.Resolution <= time.Microsecond
	return overlaps && hasFineStamps
}
