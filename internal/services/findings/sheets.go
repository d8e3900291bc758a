package findings

import (
	"fmt"
	"strings"
	"time"

	"lightcone/experiments/result"
	services "lightcone/internal/services/model"
	"lightcone/sim"
)

// sheet is a CSV file.
type sheet struct {
	name string
	rows [][]string
}

func newSheet(name, columns string) *sheet { return &sheet{name, [][]string{strings.Fields(columns)}} }

// add appends a row. A services.Tally expands to one cell per request outcome.
func (s *sheet) add(cells ...any) {
	var row []string
	for _, cell := range cells {
		switch v := cell.(type) {
		case string:
			row = append(row, v)
		case float64:
			row = append(row, result.Decimals(v))
		case sim.Time:
			row = append(row, fixed(time.Duration(v).Seconds(), 9))
		case services.Tally:
			for _, n := range v {
				row = append(row, fmt.Sprint(n))
			}
		default:
			row = append(row, fmt.Sprint(v))
		}
	}
	s.rows = append(s.rows, row)
}

// outcomeColumns returns a CSV column name for each request outcome, each preceded by a space.
func outcomeColumns() (columns string) {
	for o := range len(services.Tally{}) {
		columns += " " + strings.NewReplacer(" ", "_", "-", "_").Replace(services.Outcome(o).String())
	}
	return columns
}

func (r *run) sheets() (files []result.File) {
	for _, s := range []*sheet{r.usersSheet(), r.servicesSheet(), r.callsSheet(), r.marksSheet(), r.pathsSheet()} {
		if len(s.rows) == 1 {
			continue
		}
		files = append(files, result.File{Name: s.name, Data: result.CSV(s.rows...)})
	}
	return files
}

// cell returns a service's name. The users get an empty cell, since a service may be called "users".
func (r *run) cell(service int) string {
	if service == services.TheUsers {
		return ""
	}
	return strings.TrimSpace(r.System.Services[service].Name)
}

func (r *run) usersSheet() *sheet {
	s := newSheet("users.csv", "from_s to_s warm_up asked mean_ms median_ms p99_ms gave_up"+outcomeColumns())
	for i := range r.Periods {
		p := &r.Periods[i]
		h := &p.Users.Latency
		s.add(p.From, p.To, i < r.First, p.Users.Asked, meanOf("", h).Value, quantileOf("", h, 0.5).Value, quantileOf("", h, 0.99).Value,
			p.Users.GaveUp, p.Users.Ended)
	}
	return s
}

func (r *run) servicesSheet() *sheet {
	s := newSheet("services.csv", "from_s to_s warm_up service arrived instances utilisation queue_length longest_queue backlog "+
		"served waiting_ms working_ms waiting_for_others_ms in_vain"+outcomeColumns()+" canceled rate_limited")
	for i := range r.Periods {
		p := &r.Periods[i]
		for j, c := range p.Services {
			each := result.Ratio(1, c.Served) / 1e6
			s.add(p.From, p.To, i < r.First, r.cell(j), c.Arrived, level(c.InService, p), per(c.Busy, c.Capacity), level(c.Queued, p), c.Longest,
				level(c.Backlog, p), c.Served, c.Waited*each, c.Worked*each, c.Called*each, c.Vain, c.Ended, c.Canceled, c.Limited)
		}
	}
	return s
}

func (r *run) callsSheet() *sheet {
	s := newSheet("calls.csv", "caller callee calls attempts retries hedges denied fallbacks breaker_openings"+outcomeColumns()+
		" canceled caller_endpoint callee_endpoint")
	for i, c := range r.total.Edges {
		e := r.Edges[i]
		s.add(r.cell(e.From), r.cell(e.To), c.Calls, c.Attempts, c.Retries, c.Hedges, c.Denied, c.Fallbacks, c.Opened, c.Ended,
			c.Canceled, e.FromEndpoint, e.Call.Endpoint)
	}
	return s
}

func (r *run) marksSheet() *sheet {
	s := newSheet("marks.csv", "time_s service what")
	for _, m := range r.Marks {
		s.add(m.Time, r.cell(m.Service), strings.TrimSpace(m.Text))
	}
	return s
}

func (r *run) pathsSheet() *sheet {
	s := newSheet("slowest.csv", "rank outcome from_s to_s service instance doing")
	for i, p := range r.Slowest {
		for _, l := range p.Legs {
			s.add(i+1, p.Outcome, l.From, l.To, r.cell(l.Service), l.Instance, l.Doing)
		}
	}
	return s
}
