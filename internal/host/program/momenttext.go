package program

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"lightcone/internal/host/stack"
	"lightcone/internal/text/prose"
)

// The limits of a moment's summary.
const (
	shownGoroutines = 6
	shownFiles      = 10
	shownBytes      = 40 // a file up to this size is shown with its contents
)

// Summary describes the writer's stack, the other goroutines and the files in about one screen.
func (m *Moment) Summary(host string) string {
	var b strings.Builder
	if writer, ok := m.writer(); ok {
		fmt.Fprintf(&b, "The goroutine at this line:%s\n\n", stack.Format(writer.Brief(stack.CulpritFrames)))
	}
	if len(m.Goroutines) == 0 {
		fmt.Fprintf(&b, "%s has no process.\n", host)
	} else {
		fmt.Fprintf(&b, "%s has %s:\n%s", host, prose.Count(len(m.Goroutines), "goroutine"), indented(m.places(), shownGoroutines))
	}
	if len(m.Files) == 0 {
		fmt.Fprintf(&b, "%s has no files.\n", host)
	} else {
		fmt.Fprintf(&b, "%s has %s:\n%s", host, prose.Count(len(m.Files), "file"), indented(m.Listing(), shownFiles))
	}
	return b.String()
}

func indented(lines []string, most int) (text string) {
	for _, line := range lines[:min(len(lines), most)] {
		text += "    " + line + "\n"
	}
	if len(lines) > most {
		text += "    ...\n"
	}
	return text
}

func (m *Moment) writer() (g stack.Goroutine, ok bool) {
	i := slices.IndexFunc(m.Goroutines, func(g stack.Goroutine) bool { return g.ID == m.Writer })
	if i < 0 {
		return g, false
	}
	return m.Goroutines[i], true
}

// state returns what a goroutine does. The runtime takes the writer for blocked, since the simulator holds it.
func (m *Moment) state(g stack.Goroutine) string {
	if g.ID == m.Writer {
		return "running"
	}
	return g.State
}

// places counts the goroutines at each place in the program.
func (m *Moment) places() (lines []string) {
	counts := map[string]int{}
	var places []string
	for _, g := range m.Goroutines {
		place := "in the standard library"
		if f, ok := decidingFrame(g); ok {
			place = fmt.Sprintf("in %s at %s (%s)", path.Base(f.Function), path.Base(f.Position), m.state(g))
		}
		if counts[place] == 0 {
			places = append(places, place)
		}
		counts[place]++
	}
	for _, place := range places {
		lines = append(lines, fmt.Sprint(counts[place], " ", place))
	}
	return lines
}

// Stacks returns the stacks of all goroutines, with the writer's first.
func (m *Moment) Stacks() string {
	var blocks []string
	for _, g := range m.Goroutines {
		frames := slices.DeleteFunc(slices.Clone(g.Frames), isPatch)
		block := fmt.Sprintf("goroutine %d [%s]:%s\n", g.ID, m.state(g), stack.Format(frames))
		if g.ID == m.Writer {
			blocks = slices.Insert(blocks, 0, block)
		} else {
			blocks = append(blocks, block)
		}
	}
	return strings.Join(blocks, "\n")
}

// isPatch reports whether a frame is in one of the files that the patch adds to the standard library.
func isPatch(f stack.Frame) bool {
	file := path.Base(f.Position)
	return f.Standard && (strings.HasPrefix(file, "sim_") || strings.HasPrefix(file, "sim.go"))
}

// Listing returns a line for each file.
func (m *Moment) Listing() (lines []string) {
	for _, f := range m.Files {
		line := f.Path + "  " + prose.Count(int(f.Size), "byte")
		switch {
		case f.Target != "":
			line = f.Path + " -> " + f.Target
		case f.Size > MostFileBytes:
			line += fmt.Sprintf(", of which the first %d MiB are saved", MostFileBytes>>20)
		case f.Size > 0 && f.Size <= shownBytes:
			line += fmt.Sprintf("  %q", f.Data)
		}
		lines = append(lines, line)
	}
	return lines
}

// delveScript selects a goroutine, and its frame at a position. The number of that frame depends on the build.
const delveScript = `def main():
    dlv_command("continue")
    dlv_command("goroutine %d")
    for number, frame in enumerate(stacktrace(%[1]d, 100).Locations):
        if (frame.Location.File + ":" + str(frame.Location.Line)).endswith(%q):
            dlv_command("frame " + str(number))
            return
`

// DelveScript returns a script in Starlark that runs a recording up to the moment, and shows the program's code there.
func (m *Moment) DelveScript() string {
	g, ok := m.writer()
	if !ok {
		g = m.Goroutines[0]
	}
	site, _ := decidingFrame(g)
	return fmt.Sprintf(delveScript, g.ID, "/"+path.Base(site.Position))
}
