package stress

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"lightcone/internal/services/assumed"
	"lightcone/internal/sweep"
	"lightcone/internal/text/prose"
)

// Question asks the user about one assumption of the scenario.
type Question struct {
	Kind    assumed.Kind `json:"kind"`
	Service string       `json:"service,omitempty"` // the service or the callee; empty for the clients
	Caller  string       `json:"caller,omitempty"`
	Text    string       `json:"question"`
	Assumed string       `json:"assumed"`
	Flag    string       `json:"flag,omitempty"` // of the import command, which answers the question
	Lines   []int        `json:"lines"`          // of the marks in the scenario
	Effect  *Effect      `json:"effect"`         // nil if no other answer was tried

	change float64 // the size of the effect, from runs with the same seeds
}

// Effect is how another answer to a question changes the outcome of a fault.
type Effect struct {
	Fault     string  `json:"fault"`
	Metric    string  `json:"metric"` // failed or bad
	Assumed   float64 `json:"assumed"`
	Otherwise float64 `json:"otherwise"`
}

// probe is a fault, repeated with another answer to one question.
type probe struct {
	Case
	assumption int // index in Test.assumptions
}

// probeSeeds is the number of seeds of a probe, which only has to tell large changes from small ones.
const probeSeeds = 2

// probes returns one probe for each assumption that a single fault can test.
func (t *Test) probes() (list []probe) {
	for i, a := range t.assumptions {
		kind, settings := t.otherAnswer(a)
		service := cmp.Or(a.Service, t.system().AllEntries()[0].To)
		at := slices.IndexFunc(t.Cases, func(c Case) bool { return c.Kind == kind && c.Service == service })
		if at < 0 {
			continue
		}
		c := t.Cases[at]
		c.Sets = slices.Clone(c.Sets)
		for _, m := range a.marks {
			c.Sets = append(c.Sets, m.Path+"."+settings)
		}
		if a.Kind == assumed.Instances {
			c.Sets = append(c.Sets, "faults[0].instance=0")
		}
		if _, err := t.Baseline.With(c.Sets...); err == nil { // the user's other settings may rule this answer out
			list = append(list, probe{c, i})
		}
	}
	return list
}

// otherAnswer returns a usual setting other than the assumed one, and the kind of fault in which it matters most. The
// kind is empty if there is no usual setting.
func (t *Test) otherAnswer(a *assumption) (Kind, string) {
	switch a.Kind {
	case assumed.Instances:
		return Dead, "instances=2"
	case assumed.HealthChecks:
		return OneDead, "health={}"
	case assumed.Fallback:
		return Dead, "fallback=partial"
	case assumed.Retries:
		return OneDead, fmt.Sprintf("retry={policy: fixed, base: 0s, attempts: %d, avoid: true}", max(a.Count, 1)+2)
	case assumed.Timeout:
		return Slow, "timeout=" + slices.Max(t.Objectives).String()
	}
	return "", ""
}

// ask words an assumption as a question, and names the flag that answers it.
func (t *Test) ask(a *assumption) Question {
	q := Question{Kind: a.Kind, Service: a.Service, Caller: a.Caller, Assumed: t.statement(a)}
	for _, m := range a.marks {
		q.Lines = append(q.Lines, m.Line)
	}
	service := oneLine(a.Service)
	caller := oneLine(a.Caller)
	call := caller + ":" + service
	var value string
	switch {
	case a.Kind == assumed.Instances:
		q.Text = "Does " + service + " have a second instance?"
		value = service + "=N"
	case a.Kind == assumed.HealthChecks:
		q.Text = "Does " + service + " have health checks?"
		value = service + "=5s"
	case a.Kind == assumed.Fallback:
		q.Text = "Does " + caller + " have a fallback for " + service + "?"
		value = call + "=yes"
	case a.Kind == assumed.Retries && a.Service == "":
		q.Text = "Do the clients retry?"
		value = t.clientsName() + "=N"
	case a.Kind == assumed.Retries && a.Count > 0:
		q.Text = fmt.Sprintf("Does %s try %s more than %d times?", caller, service, a.Count)
		value = call + "=N"
	case a.Kind == assumed.Retries:
		q.Text = "Does " + caller + " retry " + service + "?"
		value = call + "=N"
	case a.Kind == assumed.Timeout && a.Service == "":
		q.Text = "Do the clients have a timeout?"
		value = "1s"
	case a.Kind == assumed.Timeout:
		q.Text = "Does " + caller + " have a timeout for " + service + "?"
		value = call + "=1s"
	case a.Kind == assumed.Workers:
		q.Text = "How many workers does " + service + " have?"
		value = service + "=N"
	case a.Kind == assumed.Rate:
		q.Text = "What is the real load?"
		value = "N/s"
	default:
		q.Text = "Which requests call " + service + "?"
		return q
	}
	q.Flag = "--" + string(a.Kind) + " " + sweep.ShellQuoted(value) // each flag has the name of its kind
	return q
}

// questions returns all open questions, those whose answer changes an outcome most first. trials holds the runs of each
// probe.
func (r *Results) questions(trials [][]trial) []Question {
	list := []Question{}
	for _, a := range r.test.assumptions {
		list = append(list, r.test.ask(a))
	}
	for i, p := range r.test.tried {
		row := r.find(p.Service, p.Kind)
		if row == nil {
			continue
		}
		q := &list[p.assumption]
		before := row.sample()[:len(trials[i])].total() // the same seeds
		after := (&Row{trials: trials[i]}).sample().total()
		metric := "bad"
		part := counts.bad
		if q.Kind == assumed.Fallback { // a degraded response is still bad, but no failure
			metric = "failed"
			part = func(c counts) float64 { return c.Failed }
		}
		of := func(c counts) float64 { return share(part(c), c.All) }
		q.Effect = &Effect{Fault: row.Name, Metric: metric, Assumed: of(row.sample().total()), Otherwise: of(after)}
		q.change = math.Abs(of(after) - of(before))
	}
	slices.SortStableFunc(list, func(a, b Question) int { return cmp.Compare(b.change, a.change) })
	return list
}

// maxQuestions is the number of questions about faults in the headline.
const maxQuestions = 3

// headline returns a sentence about the assumptions, and the questions that matter most.
func (r *Results) headline() []string {
	var marks []assumed.Mark
	for _, a := range r.test.assumptions {
		marks = append(marks, a.Mark)
	}
	topics := assumed.Topics(marks)
	if topics == nil {
		return nil
	}
	var questions []string
	for _, q := range r.Questions {
		if len(questions) < maxQuestions && q.change >= noticeable {
			questions = append(questions, fmt.Sprintf("%s If so, %s (import %s, or line %d).", q.Text, q.effectText(), q.Flag, q.Lines[0]))
		}
	}
	if names := r.test.withUnknownWorkers(); names != nil {
		verb := "do"
		if len(names) == 1 {
			verb = "does"
		}
		questions = append(questions, fmt.Sprintf("How many workers %s %s have? That decides the capacity, and whether a slow service "+
			"holds up other requests. Until you say, no request waits there (import --workers).", verb, and(names)))
	}
	lead := "These are assumed, not observed: " + prose.And(topics) + `. The findings with an "if" depend on them.`
	if questions == nil {
		return []string{lead}
	}
	lines := []string{lead + " What matters most:"}
	for i, text := range questions {
		lines = append(lines, fmt.Sprintf("%d. %s", i+1, text))
	}
	return lines
}

// effectText describes the effect of another answer, or returns "" if none was tried.
func (q *Question) effectText() string {
	e := q.Effect
	if e == nil {
		return ""
	}
	verb := "are bad"
	if e.Metric == "failed" {
		verb = "fail"
	}
	when := "with " + e.Fault
	if q.Kind == assumed.Instances {
		when = "with one instance dead"
	}
	return fmt.Sprintf("about %.0f %% instead of %.0f %% %s %s", 100*e.Otherwise, 100*e.Assumed, verb, when)
}

// withUnknownWorkers names the services whose workers are a placeholder. A queue's workers only accept messages.
func (t *Test) withUnknownWorkers() (names []string) {
	for _, v := range t.system().Services {
		if v.Messages == nil && t.workersUnknown(v.Name) {
			names = append(names, oneLine(v.Name))
		}
	}
	return names
}
