package scaffold

import (
	"fmt"
	"path/filepath"

	"golang.org/x/mod/modfile"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/commands/scaffold/nested"
)

// newLibrary writes or updates a test module in dir, for the module that encloses it.
func (c *command) newLibrary(dir, module, from string) error {
	whole, err := filepath.Abs(dir)
	if err != nil {
		return fmt.Errorf("lightcone: %s: %w", dir, err)
	}
	// The go.mod of a standalone module says where lightcone comes from.
	text, sums, err := requirements(exampleModule, from, whole)
	if err != nil {
		return err
	}
	standalone, err := modfile.Parse("go.mod", []byte(text), nil)
	if err != nil {
		return fmt.Errorf("lightcone: %w", err)
	}
	own := standalone.Require[0].Mod // the only direct requirement
	pin := nested.Pin{Path: own.Path, Target: own, Require: own.Version}
	if len(standalone.Replace) > 0 {
		pin.Target = standalone.Replace[0].New
	}
	fmt.Fprintln(c.Out, "Reading your module's dependencies, which may need downloads.")
	r, err := nested.Write(nested.Config{Dir: whole, Module: module, Lightcone: pin, GoVersion: standalone.Go.Version, Sums: sums})
	if err != nil {
		return fmt.Errorf("lightcone: %w", err)
	}

	verb := "Updated"
	if r.Created {
		verb = "Created"
	}
	fmt.Fprintf(c.Out, "%s the test module for %s in %s. Pinned dependencies: %d.\n", verb, r.Host, dir, r.Pinned)
	for _, note := range r.Notes {
		fmt.Fprintln(c.Out, note)
	}
	if r.Created {
		fmt.Fprintf(c.Out, "Fill in %s, then:\n  cd %s\n  go test\n", filepath.Join(dir, "library_test.go"), cli.PathArgument(dir))
	}
	return nil
}
