// Package fallback keeps a plot or diagram that cannot be drawn from costing the result that it illustrates. A text file
// takes the picture's place among the result files, and says what went wrong.
package fallback

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/search/pool"
)

// Suffix follows the name of a picture in the name of the file that replaces it.
const Suffix = ".not-drawn.txt"

// file is the underlying type of result.File, which is in a higher layer.
type file = struct {
	Name string
	Data []byte
}

// Try calls draw, and turns a panic into an error. The plotting library panics on some data.
func Try[T any](draw func() (T, error)) (drawn T, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v", cause)
		}
	}()
	return draw()
}

// Or returns the files that draw returns or, if draw fails, a file that says why the named picture is missing.
func Or[F ~file](name string, draw func() ([]F, error)) []F {
	files, err := Try(draw)
	if err == nil {
		return files
	}
	reason := strings.ReplaceAll(err.Error(), "\n", "; ")
	note := fmt.Sprintf("the picture %s could not be drawn: %s\n", name, reason)
	return []F{{Name: name + Suffix, Data: []byte(note)}}
}

// Picture is a named picture that has not been drawn yet.
type Picture[F ~file] struct {
	Name string
	Draw func() ([]F, error)
}

// All calls [Or] for the pictures on all cores, and returns their files in order. The pictures may share only data that
// none of them changes.
func All[F ~file](drawings ...Picture[F]) []F {
	draw := func(p Picture[F]) []F { return Or(p.Name, p.Draw) }
	var files []F
	for drawn := range pool.InOrder(0, slices.Values(drawings), draw) {
		files = append(files, drawn...)
	}
	return files
}

// Notes returns a sentence, without a final period, for each picture that is missing from the files.
func Notes[F ~file](files []F) (notes []string) {
	for _, f := range files {
		if f := file(f); strings.HasSuffix(f.Name, Suffix) {
			notes = append(notes, strings.TrimSpace(string(f.Data)))
		}
	}
	return notes
}
