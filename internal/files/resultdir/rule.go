package resultdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"lightcone/internal/files/atomicfile"
)

// Rule says what new results may replace.
type Rule struct {
	Kind Kind   // of the new results; "" matches any kind
	Key  string // unless it is "", a sweep replaces only a sweep with this key

	// Discard is the fingerprint of results that the user has given up with --fresh, whatever their kind or key. It does
	// not cover edited results, or those that arrive in the folder later.
	Discard string
}

// DiscardFile holds Rule.Discard in the work directory of an unfinished sweep.
const DiscardFile = "discard"

// Refusal is the error for a folder that must not be replaced.
type Refusal struct {
	Dir    string
	Why    string // such as "is a file"
	Wanted Kind   // of the new results

	IsResults bool // the folder holds only results
	IsEdited  bool // one of them has been edited; otherwise Rule.Discard would lift the refusal
	want      string
}

// Error implements error.
func (r *Refusal) Error() string {
	return fmt.Sprintf("experiments: output directory %s %s, want %s", r.Dir, r.Why, r.want)
}

// decide returns the contents of target, and an error unless they may be replaced. dir is the user's name for target. The
// caller holds the lock.
func (r Rule) decide(dir, target string) (Contents, error) {
	info, err := os.Stat(target)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return Contents{}, nil
	case err != nil:
		return Contents{}, fmt.Errorf("experiments: output directory %s cannot be accessed: %w", dir, err)
	case !info.IsDir():
		return Contents{}, &Refusal{Dir: dir, Wanted: r.Kind, Why: "is a file", want: "a directory or nothing"}
	}
	there, err := inspect(target)
	refusal := &Refusal{Dir: dir, Wanted: r.Kind, IsResults: true, want: "another directory"}
	switch {
	case err != nil:
		return there, fmt.Errorf("experiments: output directory %s cannot be read: %w", dir, err)
	case there.unlisted != "":
		refusal.Why = fmt.Sprintf("holds another file (%s)", there.unlisted)
		refusal.want = "only the files of earlier results, as listed in their " + ManifestName
		refusal.IsResults = false
	case there.edited != "":
		refusal.Why = fmt.Sprintf("holds a file that has been edited (%s)", there.edited)
		refusal.IsEdited = true
	case there.Kind == "" || there.fingerprint == r.Discard:
		return there, nil
	case r.Kind != "" && r.Kind != there.Kind:
		refusal.Why = "holds the results of " + string(there.Kind)
	case r.Key != "" && r.Key != there.Key:
		refusal.Why = "holds the results of another sweep"
	default:
		return there, nil
	}
	return there, refusal
}

// Check returns the contents of dir, and the error that Save would return, as far as that can be known in advance.
func (r Rule) Check(dir string) (Contents, error) {
	dir = filepath.Clean(dir)
	target, err := targetOf(dir)
	if err != nil {
		return Contents{}, err
	}
	defer lockFolder(filepath.Dir(target))()
	there, err := r.decide(dir, target)
	if err != nil {
		return there, err
	}
	return there, canMake(dir, target)
}

// DiscardIf returns the value of Rule.Discard that gives up the results which are now in dir, if fresh is true.
func DiscardIf(fresh bool, dir string) string {
	if !fresh {
		return ""
	}
	there, _ := Rule{}.Check(dir)
	return there.fingerprint
}

// Beside returns the first of dir, dir.2, dir.3 and so on that Check does not refuse. If that is not dir, the refusal says why.
// The names cannot be those of another seed's folder, such as raft-2.
func (r Rule) Beside(dir string) (free string, why *Refusal) {
	free = dir
	for n := 2; ; n++ {
		_, err := r.Check(free)
		refusal, isRefused := errors.AsType[*Refusal](err)
		if !isRefused {
			return free, why
		}
		if why == nil {
			why = refusal
		}
		free = fmt.Sprint(filepath.Clean(dir), ".", n)
	}
}

// targetOf returns the folder that takes the results for dir, which may be a symbolic link.
func targetOf(dir string) (string, error) {
	target := atomicfile.Target(dir)
	if name := filepath.Base(target); name == "." || name == ".." || name == string(filepath.Separator) {
		return "", fmt.Errorf("experiments: output directory is %s, want one with a name, so that it can be replaced as a whole", dir)
	}
	return target, nil
}

// canMake tests whether target can be created, by creating a temporary directory in its nearest existing ancestor.
func canMake(dir, target string) error {
	parent := filepath.Dir(target)
	for {
		_, err := os.Stat(parent)
		if up := filepath.Dir(parent); errors.Is(err, fs.ErrNotExist) && up != parent {
			parent = up
			continue
		}
		break
	}
	temp, err := os.MkdirTemp(parent, ".lightcone-")
	if err != nil {
		return fmt.Errorf("experiments: output directory %s cannot be written: %w", dir, err)
	}
	return os.Remove(temp)
}
