package lab

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/exercise/course"
)

// labChoice is what --lab selects.
type labChoice struct {
	builtIn course.Labs
	own     course.Labs // the instructor's labs: those in the course's file, and those in folders
	folders []course.Folder
	names   []string // the selected labs, in order; empty if --lab was not given
}

// chooseLabs resolves the values of --lab, each of which is the name of a lab or a folder of labs. packed holds the
// instructor's labs in the course's file.
func chooseLabs(values []string, packed course.Labs) (labChoice, error) {
	builtIn, err := course.BuiltIn()
	if err != nil {
		return labChoice{}, fmt.Errorf("lightcone: %w", err)
	}
	choice := labChoice{builtIn: builtIn, own: packed}
	var problems []error
	for _, value := range values {
		problems = append(problems, choice.add(value))
	}
	inFolders, err := course.Combine(builtIn, choice.folders)
	problems = append(problems, packed.Disturbed(inFolders))
	choice.own = packed.With(inFolders).KeepingHunts()
	choice.names = slices.DeleteFunc(choice.all().Names(), func(lab string) bool { return !slices.Contains(choice.names, lab) })
	return choice, errors.Join(append(problems, err)...)
}

func (l labChoice) all() course.Labs { return l.builtIn.With(l.own) }

// add selects a lab or the labs in a folder.
func (l *labChoice) add(value string) error {
	name := strings.TrimLeft(value, "0")
	known := l.all().Names()
	isKnown := slices.Contains(known, name)
	// A folder of hand-ins often has the name of their lab, so a known name means a folder only if that is the instructor's
	// own. It then comes before its older copy in the course.
	isOwnFolder := slices.Contains(l.own.Names(), name) && course.HasGoSolution(value, name)
	if info, err := os.Stat(value); err == nil && info.IsDir() && (!isKnown || isOwnFolder) {
		folder, err := course.ReadFolder(filepath.Clean(value), cli.ModulePath())
		if err == nil {
			l.folders = append(l.folders, folder)
			l.names = append(l.names, folder.Labs.Names()...)
		}
		return err
	}
	if !isKnown {
		return fmt.Errorf("lightcone: --lab is %q, want a folder with a lab of your own, or one of %s", value, strings.Join(known, ", "))
	}
	l.names = append(l.names, name)
	return nil
}

// goSource returns the files of the Go labs that are among the given labs, or nil if there are none.
func (l labChoice) goSource(from string, labs []string) (course.Files, error) {
	labs = goLabsIn(labs)
	if len(labs) == 0 {
		return nil, nil
	}
	source, _ := cli.SourceOf(from)
	files, err := course.GoSource(os.DirFS(source), labs, l.own)
	if err != nil {
		return nil, fmt.Errorf("the Go labs need lightcone's source, and in %s %w; %s", source, err, cli.NameTheSource)
	}
	return files, nil
}

func goLabsIn(labs []string) []string {
	return slices.DeleteFunc(slices.Clone(labs), func(lab string) bool { return !course.IsGo(lab) })
}

// authoredLab tells notebooks/grading/authoring.py about a lab in an instructor's folder.
type authoredLab struct {
	Name   string            `json:"name"`
	Folder string            `json:"folder"`
	Moved  map[string]string `json:"moved"`
}

// prepareLabs brings the labs of the folders into the form in which they are handed out. With verify, it also tries their
// solutions and wrong answers. If it returns false and no error, the problems are printed and the exit code is set.
func (c *command) prepareLabs(choice labChoice, goSource course.Files, verify bool) (ok bool, err error) {
	if len(choice.folders) == 0 {
		return true, nil
	}
	options := struct {
		Labs   []authoredLab `json:"labs"`
		Verify bool          `json:"verify"`
	}{Verify: verify}
	for _, folder := range choice.folders {
		for _, name := range folder.Labs.Names() {
			options.Labs = append(options.Labs, authoredLab{Name: name, Folder: folder.Dir, Moved: folder.Moved})
		}
	}
	changed, err := os.MkdirTemp("", "lightcone-labs-")
	if err != nil {
		return false, fmt.Errorf("lightcone: %w", err)
	}
	defer os.RemoveAll(changed)
	files := choice.all().Under("notebooks/")
	maps.Copy(files, goSource.Arranged(""))
	if err := c.runGrader(files, options, changed); err != nil || c.Code != cli.ExitPass {
		return false, err
	}
	if err := choice.own.Update(os.DirFS(changed)); err != nil {
		return false, fmt.Errorf("lightcone: %w", err)
	}
	return true, nil
}
