package scenario

import (
	"cmp"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/scenario/internal/datafile"
	"lightcone/internal/files/repopath"
	"lightcone/internal/input/document"
	"lightcone/models/fault"
	"lightcone/models/network"
	"lightcone/sim"
)

// Attachment is a data file that a scenario reads.
type Attachment struct {
	Name string `yaml:"name" json:"name" jsonschema:"required,pattern=^[A-Za-z0-9_-][A-Za-z0-9_.-]*[.](csv|txt|prom|om)$,maxLength=100" jsonschema_description:"the file's name"`
	Text string `yaml:"text" json:"text" jsonschema:"required" jsonschema_description:"the file's contents"`
}

// MaxFiles is the maximum total size of a scenario's data files, in bytes. It allows a failure log with a million rows.
const MaxFiles = datafile.MaxBytes

// Attached is implemented by a study whose scenario reads data files. Files returns those files.
type Attached interface{ Files() fs.FS }

// attached wraps the data files stored with a saved run. No other files can be read through the result.
func attached(list []Attachment) *datafile.Set {
	set := &datafile.Set{Saved: true}
	for _, a := range list {
		set.Files = append(set.Files, datafile.File(a))
	}
	return set
}

// Files returns the data files that the scenario read.
func (s *Scenario) Files() (list []Attachment) {
	for _, f := range s.files.Files {
		list = append(list, Attachment(f))
	}
	return list
}

// rejects records problems, and reports whether there are any.
func (c *checker) rejects(problems document.Problems) bool {
	c.problems = append(c.problems, problems...)
	return len(problems) > 0
}

// table reads the CSV table of the key at a path. If it cannot, it reports a problem and ok is false.
func (c *checker) table(value, path, want string) (t datafile.Table, ok bool) {
	t, problems := c.files.Table(c.document, path, value, want)
	return t, !c.rejects(problems)
}

const wantTrace = "the name of a CSV file next to the scenario such as nodes.csv, or inline CSV with the columns node,from,to"

// trace reads the intervals that a fault replays.
func (c *checker) trace(f *Fault, path string) {
	table, ok := c.table(f.Trace, path, wantTrace)
	if !ok {
		return
	}
	v, err := fault.ParseHostLog(table.Text, c.nameable(), c.Hosts(), f.Zero.Zero())
	if err != nil {
		c.rejects(table.TraceProblems(err))
		return
	}
	first := sim.Never
	if len(v) > 0 {
		first = v[0].From
	}
	if !c.rejects(table.Outside(c.Duration, first, "outage begins", f.Zero)) {
		f.intervals = v
	}
}

// latencies reads the scenario's own latency matrix, if it has one. It returns false if the matrix is invalid.
func (c *checker) latencies() bool {
	const path = "$.network.matrix"
	c.own = nil
	if c.Network.Matrix == builtInMatrix {
		return true
	}
	table, ok := c.table(c.Network.Matrix, path, wantMatrix)
	if !ok {
		return false
	}
	used := slices.Clone(c.Regions)
	if c.Clients != nil {
		used = append(used, c.Clients.Regions...)
	}
	m, err := network.ReadLatencies(table.Text, used...)
	if err != nil {
		c.rejects(table.Problems(err, "the latencies"))
		return false
	}
	c.own = m
	return true
}

// folder is the directory of a scenario file.
type folder struct {
	fs.StatFS
	path string
}

// Locate returns the absolute path of a file that the scenario names under a key, but does not read. find makes a name
// absolute, or fails if there is no such file. A relative name is tried next to the scenario first, and a name that
// starts with // is relative to the root of the repository. The result is kept as an override, so that the scenario
// works in any directory. A repro stores it relative to the repository, so that it replays in another clone.
func (s *Scenario) Locate(key, name string, find func(string) (string, error)) (string, error) {
	dir, inFolder := s.files.Dir.(folder)
	path, err := find(repopath.Resolve(name, cmp.Or(dir.path, s.files.Near)))
	if inFolder && !filepath.IsAbs(name) {
		if near, nearErr := find(filepath.Join(dir.path, name)); nearErr == nil {
			path, err = near, nil
		}
	}
	if err != nil {
		return path, err
	}
	s.located = append(s.located, key+"="+strconv.Quote(repopath.Of(path)))
	if path != name {
		s.set = overridden(s.set, key+"="+strconv.Quote(path))
	}
	return path, nil
}

// overridden returns a copy of the overrides in which each of the later ones replaces those with the same key.
func overridden(sets []string, later ...string) []string {
	sets = append([]string{}, sets...)
	for _, set := range later {
		key, _, _ := strings.Cut(set, "=")
		sets = slices.DeleteFunc(sets, func(other string) bool { return strings.HasPrefix(other, key+"=") })
		sets = append(sets, set)
	}
	return sets
}
