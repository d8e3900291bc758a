package checkpoint

import (
	"fmt"
	"math"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Params are the parameters of "checkpoint".
type Params struct {
	Work    time.Duration `yaml:"work" jsonschema:"description=computing time that each job needs"`
	Every   time.Duration `yaml:"every" jsonschema:"description=computing time between two checkpoints"`
	Cost    time.Duration `yaml:"cost" jsonschema:"description=time to save a checkpoint; the job is paused meanwhile"`
	Restart time.Duration `yaml:"restart" jsonschema:"description=time to resume work once a machine is up again after a crash"`
}

// Protocol declares "checkpoint" for use in scenarios.
func Protocol() declare.Protocol {
	return declare.Of(Params{Work: time.Second, Every: 100 * time.Millisecond, Cost: 5 * time.Millisecond, Restart: 10 * time.Millisecond}, build, declare.Protocol{
		Name:     "checkpoint",
		About:    "Long jobs that checkpoint their progress and resume from the last checkpoint after a crash",
		MaxNodes: 1_000_000,
		Starter:  declare.Starter{Set: []string{"faults=[{kind: crash, mtbf: 1s, mttr: 100ms}]"}},
		Roles:    []string{"works", "saves", "restarts", "done"},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	c := Config(p)
	if err := c.Validate(); err != nil {
		return declare.Instance{}, fmt.Errorf("protocols: %w", err)
	}
	return declare.Instance{
		New:        New(c),
		Properties: Properties(nodes),
		Measures: func(v sim.View) []declare.Measure {
			return []declare.Measure{declare.Count("jobs done", "jobs", c.JobsDone(v))}
		},
		Watch:   func() declare.Watcher { return &JobTimes{} },
		Assumes: declare.Benign(),
	}, declare.AtLeast("checkpoint", 1, nodes)
}

// JobTimes is an observer that records when jobs finish.
type JobTimes struct {
	Done []time.Duration // completion times, in order

	finished map[sim.NodeID]bool
}

// Observe records a finished job. A job that loses its last checkpoint and finishes again keeps its first time.
func (j *JobTimes) Observe(e *sim.Event) {
	if _, ok := e.Value.(Finished); !ok || e.Kind != sim.Note || j.finished[e.Node] {
		return
	}
	if j.finished == nil {
		j.finished = map[sim.NodeID]bool{}
	}
	j.finished[e.Node] = true
	j.Done = append(j.Done, time.Duration(e.Time))
}

// Measures returns the mean completion time, plus or minus four standard errors. Jobs do not wait for each other, so
// they are independent if their machines' crashes are. The mean is a lower bound if a job is unfinished.
func (j *JobTimes) Measures(end sim.View) []declare.Measure {
	if end != (sim.View{}) && len(j.Done) < end.Nodes() {
		return []declare.Measure{declare.MeanDuration("completion", "h", j.intervals(end), measure.Span{To: end.Now()})}
	}
	n, sum, squares := float64(len(j.Done)), 0., 0.
	for _, d := range j.Done {
		sum += d.Hours()
	}
	for _, d := range j.Done {
		squares += float64((d.Hours() - sum/n) * (d.Hours() - sum/n))
	}
	m := declare.Ratio("completion", "h", sum, n)
	m.N = len(j.Done)
	if n > 1 {
		half := float64(4 * math.Sqrt(squares/(n-1)/n))
		m.Low, m.High = m.Value-half, m.Value+half
	}
	return []declare.Measure{m}
}

// intervals returns the time that each job has taken.
func (j *JobTimes) intervals(end sim.View) measure.Intervals {
	jobs := make(measure.Intervals, end.Nodes())
	for i := range jobs {
		finished := sim.Never
		if i < len(j.Done) {
			finished = sim.Time(j.Done[i])
		}
		jobs[i] = measure.Between(0, finished, end.Now())
	}
	return jobs
}
