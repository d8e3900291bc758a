package services

import (
	"fmt"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/outage"
	model "lightcone/internal/services/model"
	"lightcone/internal/text/prose"
	"lightcone/sim/brief"
)

// warnIfDead adds a warning if users got almost nothing, in the whole run or at its end. The findings give the cause.
func warnIfDead(o *scenario.Outcome, r *model.Record) {
	periods := r.Periods[r.First:]
	if len(periods) == 0 {
		return
	}
	w := outage.Warning{Symptom: outage.AlmostNothing}
	successes, operations := outcomesOf(periods, r.Overdue)
	if !outage.IsAlmostNothing(successes, operations) {
		periods = finalPeriods(periods)
		w.Symptom = outage.NothingAtEnd
		successes, operations = outcomesOf(periods, r.Overdue)
	}
	if !outage.IsAlmostNothing(successes, operations) {
		return
	}
	w.Facts = fmt.Sprintf("%d of %s succeeded", successes, prose.Count(operations, "operation"))
	if w.Symptom == outage.NothingAtEnd {
		w.Facts += fmt.Sprintf(" after %v", brief.Time(periods[0].From))
	}
	o.AddNote(w.Note())
}

// finalPeriods returns the periods of the last tenth of the time, or of the last two seconds if those are longer, since a
// brief outage is no dead service.
func finalPeriods(periods []model.Period) []model.Period {
	end := periods[len(periods)-1].To
	length := max(2*time.Second, end.Sub(periods[0].From)/10)
	for len(periods) > 1 && end.Sub(periods[1].From) >= length {
		periods = periods[1:]
	}
	return periods
}

// outcomesOf counts the operations that ended in the periods, and those that are overdue at the end.
func outcomesOf(periods []model.Period, overdue int) (successes, operations int) {
	operations = overdue
	for i := range periods {
		successes += periods[i].Users.Ended.Good()
		operations += periods[i].Users.Ended.All()
	}
	return successes, operations
}
