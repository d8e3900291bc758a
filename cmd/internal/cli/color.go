package cli

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/vbauerster/cupwriter"

	"lightcone/experiments/result"
	tables "lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Finding describes whether a difference is significant, and how many runs have no exact value.
func (p Painter) Finding(d *tables.Compared) string {
	text := p.significance(d)
	if d.Paired && !d.Significant() && d.Ordered(1-tables.Confidence) {
		text += fmt.Sprintf(", higher in %d seeds and lower in %d", d.Higher, d.Lower)
	}
	if n := d.First.Bounds + d.Second.Bounds; n > 0 && (d.First.Above || d.Second.Above) && !d.First.TooShort && !d.Second.TooShort {
		text += ", " + prose.Count(n, "run") + " with a lower bound"
	}
	if d.Missing > 0 {
		text += ", " + prose.Count(d.Missing, "run") + " without a value"
	}
	return strings.TrimPrefix(text, ", ")
}

func (p Painter) significance(d *tables.Compared) string {
	switch {
	case d.DiffersInShape() && d.Holds:
		return p.Paint(Red, "differs in shape")
	case d.DiffersInShape():
		return p.Paint(Yellow, "perhaps in shape")
	case d.Holds:
		return p.Paint(Red, "differs")
	case d.Significant():
		return p.Paint(Yellow, "perhaps")
	case d.Rare:
		return "too few events"
	case d.First.TooShort || d.Second.TooShort:
		return "the runs are too short"
	case d.Partial:
		return "unknown"
	case d.First.Above && d.Second.Above:
		return "both are lower bounds"
	case d.First.Above || d.Second.Above:
		return "no confidence interval"
	case d.Value == 0 && !(d.Error > 0):
		return "the same"
	case !d.Known():
		return "no confidence interval"
	case d.Error == 0:
		return "too few runs"
	}
	return ""
}

// Painter colors text. A false painter leaves text unchanged.
type Painter bool

func (p Painter) Paint(code, text string) string {
	if !p {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}

// ANSI color codes. Color never carries information that the text lacks.
const (
	bold   = "1"
	Green  = "32"
	Yellow = "33"
	Red    = "31"
)

func (p Painter) Verdict(v sim.Verdict) string {
	switch ExitCode(v) {
	case ExitPass:
		return p.Paint(Green, result.VerdictLabel(v))
	case ExitUndecided:
		return p.Paint(Yellow, v.String())
	}
	return p.Paint(Red, result.VerdictLabel(v))
}

func (p Painter) Agreement(a result.Agreement) string {
	switch a {
	case result.Agrees:
		return p.Paint(Green, "agrees")
	case result.Differs:
		return p.Paint(Red, "differs")
	}
	return ""
}

// UsesColor reports whether to color output to w. It does so only on a terminal, and never if NO_COLOR (no-color.org) is set or
// TERM is dumb.
func UsesColor(w io.Writer) bool {
	if os.Getenv("NO_COLOR") != "" || os.Getenv("TERM") == "dumb" {
		return false
	}
	return IsTerminal(w)
}

// IsTerminal reports whether w is a terminal.
func IsTerminal(w io.Writer) bool { return cupwriter.New(w, false).IsTerminal() }
