package programs

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/host/kernel"
	hosted "lightcone/internal/host/program"
	"lightcone/internal/text/quote"
	"lightcone/sim"
)

// Inspection asks for the state of a node at a line of a run's timeline.
type Inspection struct {
	Line  int    // counting from 1
	Node  string // a host name; "" means the node of the line
	Debug bool   // also prepare to stop there in Delve
	Dir   string // in which the caller is going to save the files
}

// contextLines is the number of lines that an inspection shows before the requested one.
const contextLines = 3

// Run repeats a recorded run of programs up to the line. It returns a summary, and the files with the details.
func (in Inspection) Run(o *scenario.Outcome) (summary string, files []result.File, err error) {
	r, ok := o.Account.Books.(*run)
	if !ok {
		return "", nil, errors.New("programs: only the nodes of a scenario of programs have stacks and files")
	}
	line, node, err := in.find(r)
	if err != nil {
		return "", nil, err
	}
	stopped, err := r.again(func(host *hosted.Run) { host.StopAt(line, node) })
	if err != nil {
		return "", nil, err
	}
	m := stopped.Moment
	if m == nil {
		return "", nil, fmt.Errorf("programs: a second run did not reach line %d, so the programs are not deterministic", in.Line)
	}
	name := r.nodes[node].name
	summary = fmt.Sprintf("%s\n%s\n", r.result.Timeline.Excerpt(in.Line-contextLines, in.Line), m.Summary(name))
	if len(m.Goroutines) > 0 {
		summary += "stacks: " + filepath.Join(in.Dir, "stacks.txt") + "\n"
		files = append(files, result.File{Name: "stacks.txt", Data: []byte(m.Stacks())})
	}
	if len(m.Files) > 0 {
		summary += "files: " + filepath.Join(in.Dir, "files") + "\n"
		files = append(files, diskFiles(m)...)
	}
	if !in.Debug {
		return summary, files, nil
	}
	recorded, err := r.again(func(host *hosted.Run) { host.RecordAt(line, node) })
	if err != nil {
		return "", nil, err
	}
	if recorded.Recording == nil || len(m.Goroutines) == 0 {
		return "", nil, fmt.Errorf("programs: %s has no process to debug at line %d; choose a line at which it runs", name, in.Line)
	}
	command, inputs, err := in.delve(r, m, recorded.Recording)
	return summary + "debug: " + command + "\n", append(files, inputs...), err
}

// find returns the line and the node to inspect.
func (in Inspection) find(r *run) (line hosted.Line, node sim.NodeID, err error) {
	lines := r.result.Timeline.Lines
	if in.Line < 1 || in.Line > len(lines) {
		return line, 0, fmt.Errorf("programs: --at is %d, want a line of %s, from 1 to %d", in.Line, TimelineFile, len(lines))
	}
	line = lines[in.Line-1]
	hosts := r.plan.Scenario.Hosts()
	switch {
	case slices.Contains(hosts, in.Node):
		return line, sim.NodeID(slices.Index(hosts, in.Node)), nil
	case in.Node != "":
		return line, 0, fmt.Errorf("programs: --node is %q, want one of %s", in.Node, strings.Join(hosts, ", "))
	case line.Node == sim.Nobody:
		return line, 0, fmt.Errorf("programs: line %d is about no single node; add --node with one of %s", in.Line, strings.Join(hosts, ", "))
	}
	return line, line.Node, nil
}

// again repeats the run after a preparation.
func (r *run) again(prepare preparation) (*hosted.Result, error) {
	p, err := r.plan.Again()
	if err != nil {
		return nil, err
	}
	o, err := p.Execute(scenario.Execution{Lean: true, Reports: prepare})
	if err != nil {
		return nil, err
	}
	return o.Account.Books.(*run).result, nil
}

// diskFiles returns a node's files below the folder files. Links are only listed, since they would point to real files.
func diskFiles(m *hosted.Moment) []result.File {
	files := []result.File{{Name: "files.txt", Data: []byte(strings.Join(m.Listing(), "\n") + "\n")}}
	for _, f := range m.Files {
		if f.Target == "" {
			files = append(files, result.File{Name: "files" + f.Path, Data: f.Data})
		}
	}
	return files
}

// delve returns the command that plays a recording back under Delve, and the files that the command reads.
func (in Inspection) delve(r *run, m *hosted.Moment, recording *kernel.Recording) (string, []result.File, error) {
	process := recording.Command.Real
	binary, err := r.buildForDebugger(process.Argv[len(process.Argv)-1])
	if err != nil {
		return "", nil, err
	}
	dir, err := filepath.Abs(in.Dir)
	if err != nil {
		return "", nil, err
	}
	requests := result.File{Name: "debug.recording", Data: recording.Data.Bytes()}
	script := result.File{Name: "debug.star", Data: []byte(m.DelveScript())}
	commands := result.File{Name: "debug.dlv", Data: []byte("source " + filepath.Join(dir, script.Name) + "\n")}
	words := slices.Concat(
		[]string{"env", "GOMAXPROCS=1", kernel.RecordingVariable + "=" + filepath.Join(dir, requests.Name)},
		process.Env,
		[]string{"dlv", "exec", "--init", filepath.Join(dir, commands.Name), binary},
	)
	for i, word := range words {
		words[i] = quote.ShellUnlessPlain(word, "=/._-")
	}
	return strings.Join(words, " "), []result.File{requests, script, commands}, nil
}

// buildForDebugger builds one of the scenario's binaries again, without optimizations.
func (x *section) buildForDebugger(optimized string) (string, error) {
	built, err := x.build()
	if err != nil {
		return "", err
	}
	building.RLock()
	defer building.RUnlock()
	source := built.sources[optimized]
	source.Debug = true
	binary, err := hosted.Build(builds, source, func() { fmt.Fprintf(os.Stderr, "building %s without optimizations\n", source.Package) })
	if err != nil {
		return "", fmt.Errorf("programs: %w", err)
	}
	return binary.Path, nil
}
