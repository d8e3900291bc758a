package figure

import (
	"errors"
	"fmt"
	"math"
	"strings"
)

// check reports everything that is wrong with the figure.
func check(f *Figure) error {
	var errs []error
	say := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if len(f.Panels) > 0 && len(f.Layers) > 0 {
		say("it has both %d layers and %d panels, want only layers or only panels", len(f.Layers), len(f.Panels))
	}
	if f.Shared && !alike(panelsOf(f)) {
		say("its panels share their ranges but differ in which axes are logarithmic or categorical, want the same kinds of axes")
	}
	const maxCentimeters = 100
	if !(0 <= f.Width && f.Width <= maxCentimeters && 0 <= f.Height && f.Height <= maxCentimeters) {
		say("its size is %g by %g cm, want each from 0 to %d", f.Width, f.Height, maxCentimeters)
	}
	looks := &look{}
	for i := range panelsOf(f) {
		p := &panelsOf(f)[i]
		where := ""
		if len(f.Panels) > 0 {
			where = fmt.Sprintf("panel %d: ", i+1)
		}
		for _, err := range checkPanel(p, i == len(panelsOf(f))-1) {
			say("%s%w", where, err)
		}
		for _, layer := range layersOf(p) {
			for _, k := range layer.keys(p) {
				looks.add(k.series, k.form)
			}
		}
	}
	if n := len(looks.series); n > maxSeries {
		say("it has %d series, want at most %d so that they can be told apart", n, maxSeries)
	}
	for i, err := range errs {
		errs[i] = errorIn(f, err)
	}
	return errors.Join(errs...)
}

// hasTitle reports whether the figure has a title that can be seen.
func hasTitle(f *Figure) bool { return strings.TrimSpace(f.Title) != "" }

// errorIn adds the figure's title to an error.
func errorIn(f *Figure, err error) error {
	if !hasTitle(f) {
		return fmt.Errorf("figure: %w", err)
	}
	return fmt.Errorf("figure: %s: %w", f.Title, err)
}

// alike reports whether the panels can share their ranges.
func alike(panels []Panel) bool {
	for _, p := range panels {
		first := panels[0]
		if p.X.Log != first.X.Log || p.Y.Log != first.Y.Log || len(p.X.Categories) != len(first.X.Categories) || len(p.Y.Categories) != len(first.Y.Categories) {
			return false
		}
	}
	return true
}

// checkPanel reports what is wrong with a panel. Only the last panel must label its horizontal axis.
func checkPanel(p *Panel, last bool) (errs []error) {
	if len(p.Layers) == 0 {
		errs = append(errs, errors.New("it has no layers, want at least one"))
	}
	for _, a := range []struct {
		name   string
		axis   Axis
		needed bool
	}{{"horizontal", p.X, last}, {"vertical", p.Y, true}} {
		if a.needed && a.axis.Label == "" && len(a.axis.Categories) == 0 {
			errs = append(errs, fmt.Errorf("the %s axis has no label, want one with its unit", a.name))
		}
		for _, err := range checkAxis(a.axis) {
			errs = append(errs, fmt.Errorf("the %s axis %w", a.name, err))
		}
	}
	for _, layer := range layersOf(p) {
		errs = append(errs, layer.check(p)...)
	}
	return errs
}

func checkAxis(a Axis) (errs []error) {
	set := a.Min != 0 || a.Max != 0
	tooLarge := func(end float64) bool { return math.Abs(end) > maxShown && !math.IsInf(end, 0) }
	switch {
	case len(a.Categories) > 0 && (a.Log || set):
		errs = append(errs, fmt.Errorf("has categories and also a range or a logarithmic scale, want only one of these"))
	case set && !(a.Min < a.Max) || tooLarge(a.Min) || tooLarge(a.Max) || a.Max-a.Min < minShown && set:
		errs = append(errs, fmt.Errorf("is from %g to %g, want a range", a.Min, a.Max))
	case set && a.Log && a.Max <= 0 && math.IsInf(a.Min, -1):
		errs = append(errs, fmt.Errorf("is logarithmic and ends at %g, want more than 0", a.Max))
	case set && a.Log && a.Min <= 0 && !math.IsInf(a.Min, -1):
		errs = append(errs, fmt.Errorf("is logarithmic and begins at %g, want more than 0", a.Min))
	}
	return errs
}
