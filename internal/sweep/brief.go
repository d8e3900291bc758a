package sweep

import (
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/studies/accepted"
	"lightcone/internal/sweep/effect"
)

// Brief is what a reader needs next to the table of a sweep's leading metrics.
type Brief struct {
	Choices []string `json:"choices,omitempty"` // see [scenario.Scenario.Choices]
	Answer  string   `json:"answer,omitempty"`  // the main conclusion; "" if no one sentence has it
	Caveats []string `json:"caveats,omitempty"` // the findings that change how the table must be read
	Legend  []string `json:"legend,omitempty"`  // the lines below the table
}

// brief selects from the findings. comparison is nil unless the sweep is one.
func (w *Swept) brief(comparison *Comparison) *Brief {
	b := &Brief{Choices: w.Sweep.root().ofFirstPoints((*scenario.Scenario).Choices)}
	if w.found != nil {
		b.Caveats = w.found.Notes
		return b
	}
	if comparison != nil {
		for i, choice := range b.Choices {
			b.Choices[i] += w.Sweep.columnsWith(choice)
		}
	}
	tabulated := w.tabulated()
	b.Legend = w.leaderAdvice(tabulated)
	showsOutages := false
	strongest := -1.0
	for _, metric := range tabulated {
		showsOutages = showsOutages || noOutageIn[w.Table.Measures[metric].Name] != nil
		t := w.telling(metric)
		if len(t.points) == 0 {
			continue
		}
		effects := effect.Of(w.Table, metric)
		strength := float64(t.strength(effects))
		if isFirst := strongest < 0; w.isRetries(metric) && !isFirst {
			strength = min(strength, 0.5) // what the retries do to any other metric is a better answer
		}
		if strength > strongest {
			b.Answer = t.conclusion(effects)
			strongest = strength
		}
		for _, text := range t.caveats(effects) {
			if !slices.Contains(b.Caveats, text) {
				b.Caveats = append(b.Caveats, text)
			}
		}
	}
	if comparison != nil {
		b.Answer = comparison.answer
		b.Caveats = append(b.Caveats, comparison.caveats...)
	}
	if answer := w.studyAnswer(); answer != "" {
		b.Answer = answer
	}
	if key := w.Sweep.keyOutsideStudy(); key != "" {
		b.Answer = strings.TrimSpace(b.Answer + " " + accepted.LeftOut(w.Sweep.Study.Name(), key))
	}
	if showsOutages {
		b.Caveats = slices.Concat(b.Caveats, w.noOutage(false))
	}
	b.Caveats = slices.Concat(b.Caveats, w.untried(), w.missedPrecision(), w.unrecovered())
	return b
}

// answeringStudy is a study that words the answer to its own question.
type answeringStudy interface {
	// Answer returns "" if the results do not support the study's wording, as can happen after overrides.
	Answer(w *Swept) string
}

// studyAnswer returns the study's own answer, or "".
func (w *Swept) studyAnswer() string {
	if study, ok := w.Sweep.Study.(answeringStudy); ok && w.isAsStudied() {
		return study.Answer(w)
	}
	return ""
}

// isAsStudied reports whether the results have the form that the study's own answer and plots expect.
func (w *Swept) isAsStudied() bool { return w.found == nil && w.Sweep.keyOutsideStudy() == "" }

// tabulated returns the metrics in the sweep's default table: all if there are few, and otherwise those that lead.
func (w *Swept) tabulated() []int {
	leading := w.leading()
	all := slices.DeleteFunc(w.order(), func(metric int) bool { return w.isRetries(metric) && !slices.Contains(leading, metric) })
	if len(all) <= mostImportant {
		return all
	}
	return leading
}

func (w *Swept) isRetries(metric int) bool { return w.Table.Measures[metric].Name == meter.RetriedName }

// strength says how much there is to conclude about a metric: 2 if the runs show an effect, 1 if the means differ, and else 0.
func (t *telling) strength(effects []effect.Effect) int {
	switch {
	case slices.ContainsFunc(effects, showsSomething):
		return 2
	case len(t.where(func(p int) bool { return t.means[p].Value != t.means[t.points[0]].Value })) > 0:
		return 1
	}
	return 0
}

// conclusion returns the sentence on the metric's main factor. It returns "" if there is nothing to compare, or if each series
// of a grid needs its own sentence.
func (t *telling) conclusion(effects []effect.Effect) string {
	if len(effects) == 0 || slices.ContainsFunc(effects, func(e effect.Effect) bool { return e.Crossing != nil }) {
		return ""
	}
	sentences := t.variation(effects)
	used := slices.DeleteFunc(slices.Clone(effects), func(e effect.Effect) bool { return e.Unused() })
	if len(sentences) > 1 && len(used) > 0 && separately(used[0], true) != nil {
		return ""
	}
	if len(used) > 0 { // the sentence on the first protocol alone would pass for the answer
		if curves := t.byProtocol(used[0]); curves != nil {
			return strings.Join(runreport.Sentences(t.ofProtocols(t.name, used[0], curves)), " ")
		}
	}
	return runreport.Sentences(sentences)[0]
}

// caveats returns the sentences on what the metric's means hide.
func (t *telling) caveats(effects []effect.Effect) []string {
	var sentences []string
	if collapses := effect.Collapses(t.w.Table, t.metric, effects); len(collapses) > 0 {
		sentences = append(sentences, t.name+" "+t.collapse(collapses))
	}
	if lucky := t.where(func(p int) bool { return t.means[p].Value == 0 && t.w.rulesOutZero(t.metric, p) }); len(lucky) > 0 {
		sentences = append(sentences, "these runs have no mistakes"+t.w.where(lucky)+", but "+noSafeTimeout)
	}
	sentences = runreport.Sentences(sentences)
	if tails := t.w.tails(t.metric, t.means); tails != nil {
		sentences = append(sentences, t.name+": "+strings.Join(tails, " "))
	}
	return sentences
}

// withoutIdleWarnings removes a warning about the tail of the latency if the sweep does not measure the tail, and makes it
// routine if the tail is not in its table.
func (w *Swept) withoutIdleWarnings(notes []caveats.Note) []caveats.Note {
	i := slices.IndexFunc(notes, func(n caveats.Note) bool { return n.Topic == caveats.LatencyTail })
	if i < 0 {
		return notes
	}
	tails := w.find([]string{"latency_p99", "latency_p999", "latency_max"})
	if len(tails) == 0 {
		return slices.Delete(notes, i, i+1)
	}
	if !slices.ContainsFunc(w.tabulated(), func(metric int) bool { return slices.Contains(tails, metric) }) {
		notes[i].Class = caveats.Routine
	}
	return notes
}
