package harness

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"lightcone/internal/files/atomicfile"
	"lightcone/internal/files/jsonfile"
	"lightcone/internal/search"
	"lightcone/internal/text/quote"
	"lightcone/sim"
)

// The file formats of a kept case. The earliest that is enough is written.
const (
	firstFormat = 1
	reproFormat = 2 // adds Call, Digest, Run, Kernel, Version, Code, Recurrence and Hunt

	// MessagesFormat adds the messages and the settling of simtest.Hunt to Run.
	MessagesFormat = 3
	// CallsFormat adds Fault.KeyBytes, and the fields early and split to Run. In it, Call also counts the calls to simtest.Run.
	CallsFormat = 4

	callerFormat = 5 // has Caller instead of Call
)

// keptFolder is where a package has its kept cases.
var keptFolder = filepath.Join("testdata", "kept")

func formatName(number int) string { return fmt.Sprint("lightcone kept ", number) }

// Kept is a saved failure that is replayed before any seed. It stores the faults themselves, because the seed may
// generate different faults later.
type Kept struct {
	Format  string  `json:"format"`
	Test    string  `json:"test"`
	Symptom string  `json:"symptom"`
	Seed    uint64  `json:"seed"`
	Faults  []Fault `json:"faults"` // nil means those of the seed

	Caller *Caller `json:"caller,omitzero"` // nil before format 5
	Call   int     `json:"call,omitzero"`   // without a Caller: which of the test's calls, counting from 0

	Digest string          `json:"digest,omitzero"` // of the run that was saved
	Run    json.RawMessage `json:"run,omitzero"`    // what else clustertest changed in the run
	Kernel int             `json:"kernel,omitzero"` // the version of clustertest's kernel; 0 means the first

	Version string          `json:"version,omitzero"` // of lightcone
	Code    json.RawMessage `json:"code,omitzero"`    // what clustertest had built

	Recurrence *search.Recurrence `json:"recurrence,omitzero"` // nil if it was not recorded
	Hunt       Hunt               `json:"hunt,omitzero"`

	// FormatNumber is the format of a case that has been read. To write a case, set it to the format that Run needs.
	FormatNumber int `json:"-"`
}

// Hunt holds what clustertest needs, besides the run, to look for a failure again.
type Hunt struct {
	Varied bool `json:"varied,omitzero"` // the seeds were those of -sim.hunt
	// Until is when the failure cut the run short, or 0. The saved faults lack the repairs that were due after that.
	Until sim.Time `json:"until,omitzero"`
	// LastFault is the time up to which the test is known to allow faults. If it is 0, the faults are not stretched.
	LastFault sim.Time `json:"last-fault,omitzero"`
}

// Fault is an action and its time, in a form that can be stored.
type Fault struct {
	At     sim.Time        `json:"at"`
	Says   string          `json:"says"` // for human readers
	Action string          `json:"action"`
	Of     json.RawMessage `json:"of"`

	KeyBytes []byte `json:"key-bytes,omitzero"` // the key of a sim.Rot, if it is not valid UTF-8, which JSON would change
}

// Actions returns the action types that a kept case may use: those of package sim, and more.
func Actions(more ...sim.Action) []sim.Action {
	var all []sim.Action
	for _, kind := range sim.ActionKinds() {
		all = append(all, kind.Zero)
	}
	return append(all, more...)
}

// typeName returns the name of an action's type in a kept case, such as Crash or fault.ByRole.
func typeName(a sim.Action) string { return strings.TrimPrefix(fmt.Sprintf("%T", a), "sim.") }

// Keepable returns an error for the first fault that could not be read back from a file.
func Keepable(faults sim.Schedule, more ...sim.Action) error {
	known := Actions(more...)
	for _, e := range faults {
		if !slices.ContainsFunc(known, func(a sim.Action) bool { return reflect.TypeOf(a) == reflect.TypeOf(e.Action) }) {
			return fmt.Errorf("%q is a %T, want an action from package sim or the test's Actions", e.Action, e.Action)
		}
	}
	return nil
}

// Encode returns the stored form of a fault.
func Encode(e sim.At) (Fault, error) {
	of, err := json.Marshal(e.Action)
	f := Fault{At: e.Time, Says: fmt.Sprintf("%v %v", e.Time, e.Action), Action: typeName(e.Action), Of: of}
	if rot, isRot := e.Action.(sim.Rot); isRot && !utf8.ValidString(rot.Key) {
		f.KeyBytes = []byte(rot.Key)
	}
	return f, err
}

// EncodeAll returns the stored form of some faults. The result is not nil, which would mean the faults of the seed.
func EncodeAll(faults sim.Schedule) ([]Fault, error) {
	stored := []Fault{}
	for _, e := range faults {
		f, err := Encode(e)
		if err != nil {
			return nil, err
		}
		stored = append(stored, f)
	}
	return stored, nil
}

// Decode returns the faults from their stored form. Their actions may have the types of Actions and more.
func Decode(stored []Fault, more ...sim.Action) (sim.Schedule, error) {
	known := Actions(more...)
	var faults sim.Schedule
	for i, f := range stored {
		n := slices.IndexFunc(known, func(a sim.Action) bool { return typeName(a) == f.Action })
		if n < 0 {
			return nil, fmt.Errorf("faults[%d].action is %q, want an action from package sim or the test's Actions", i, f.Action)
		}
		action, err := decodeAction(f.Of, reflect.TypeOf(known[n]))
		if err != nil {
			return nil, fmt.Errorf("faults[%d].of: %w", i, err)
		}
		if rot, isRot := action.(sim.Rot); isRot && f.KeyBytes != nil {
			rot.Key = string(f.KeyBytes)
			action = rot
		}
		if f.At < 0 || i > 0 && f.At < stored[i-1].At {
			return nil, fmt.Errorf("faults[%d].at is %d, want no earlier than the previous fault", i, f.At)
		}
		faults = append(faults, sim.At{Time: f.At, Action: action})
	}
	return faults, nil
}

// decodeAction reads the fields of an action. A misspelled or missing node must not be taken for node 0.
func decodeAction(fields json.RawMessage, t reflect.Type) (sim.Action, error) {
	if len(fields) == 0 || t.Kind() == reflect.Struct && string(fields) == "null" {
		return nil, errors.New("it is missing, want the fields of the action")
	}
	const unset = math.MinInt32
	action := reflect.New(t).Elem()
	nodes := nodeFields(t)
	for _, f := range nodes {
		action.FieldByIndex(f.Index).SetInt(unset)
	}
	d := json.NewDecoder(bytes.NewReader(fields))
	d.DisallowUnknownFields()
	if err := d.Decode(action.Addr().Interface()); err != nil {
		return nil, err
	}
	for _, f := range nodes {
		if action.FieldByIndex(f.Index).Int() == unset {
			return nil, fmt.Errorf("%s is missing, want the number of a node", f.Name)
		}
	}
	return action.Interface().(sim.Action), nil
}

// nodeFields returns the fields of an action that name a node and are always stored.
func nodeFields(t reflect.Type) (fields []reflect.StructField) {
	if t.Kind() != reflect.Struct {
		return nil
	}
	for f := range t.Fields() {
		if f.IsExported() && f.Type == reflect.TypeFor[sim.NodeID]() && f.Tag.Get("json") == "" {
			fields = append(fields, f)
		}
	}
	return fields
}

// Keep saves the case where its test finds it, and returns the file name. It never replaces a file. If the same case is
// there already, it returns the name of that file.
func (k Kept) Keep() (string, error) {
	data, err := k.encode()
	if err != nil {
		return "", err
	}
	dir := PackageFolder(keptFolder)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	stem := filepath.Join(dir, fmt.Sprintf("%s-seed-%d", quote.FileName(k.Test), k.Seed))
	name := stem + ".json"
	for number := 2; ; number++ {
		if err := createFile(name, data); !errors.Is(err, os.ErrExist) {
			return name, err
		}
		if other, err := ReadKeptHeader(name); err == nil && k.sameCase(other) {
			return name, nil
		}
		name = fmt.Sprintf("%s-%d.json", stem, number)
	}
}

// KeepRepro saves a repro as a kept case of a call, and says so. A file that is a kept case already stays as it is.
func (c *Call) KeepRepro(t testing.TB, file string, k Kept) error {
	if !IsIn(keptFolder, file) {
		k.Caller = c.Caller()
		k.Call = 0
		var err error
		if file, err = k.Keep(); err != nil {
			return fmt.Errorf("-sim.keep: %w", err)
		}
	}
	Notify(t, "kept: "+file)
	return nil
}

// sameCase reports whether two cases differ at most in the code and the search that they were found with.
func (k Kept) sameCase(other Kept) bool {
	other.Version = k.Version
	other.Code = k.Code
	other.Recurrence = k.Recurrence
	other.Hunt = k.Hunt
	if k.Caller != nil && other.Caller != nil && k.Caller.Only != "" && k.Caller.Only == other.Caller.Only {
		other.Caller = k.Caller // the same call has been edited
	}
	a, _ := k.encode() // each has been encoded or decoded before
	b, _ := other.encode()
	return bytes.Equal(a, b)
}

// createFile writes a file that must not exist. It leaves nothing behind if that fails.
func createFile(name string, data []byte) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err = errors.Join(err, f.Close()); err != nil {
		os.Remove(name)
	}
	return err
}

// neededFormat returns the earliest format that can hold the case.
func (k Kept) neededFormat() int {
	switch {
	case k.Caller != nil:
		return callerFormat
	case slices.ContainsFunc(k.Faults, func(f Fault) bool { return f.KeyBytes != nil }):
		return CallsFormat
	case k.Call != 0 || k.Digest != "" || k.Run != nil || k.Kernel != 0 || k.Recurrence != nil:
		return max(k.FormatNumber, reproFormat)
	}
	return max(k.FormatNumber, firstFormat)
}

func (k Kept) encode() ([]byte, error) {
	k.Format = formatName(k.neededFormat())
	data, err := json.MarshalIndent(k, "", "  ")
	return append(data, '\n'), err
}

// Write saves the case under a name, whole or not at all, and creates the folder.
func (k Kept) Write(name string) error {
	data, err := k.encode()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return atomicfile.Write(name, data, 0o644)
}

// KeptFiles returns the files of a test's kept cases.
func KeptFiles(test string) (files []string) {
	for _, c := range keptFiles() {
		isNamedAfter := strings.HasPrefix(filepath.Base(c.name), quote.FileName(test)+"-seed-")
		if c.test == test || c.test == "" && isNamedAfter { // the test then reports the damage
			files = append(files, c.name)
		}
	}
	return files
}

// Applies returns an error if the faults of a kept case do not fit a world with the given number of nodes.
func Applies(faults sim.Schedule, nodes int) error {
	for _, e := range faults {
		if id := highest(reflect.ValueOf(e.Action)); int(id) >= nodes {
			return fmt.Errorf("no longer applies: %q names %v, but there are %d nodes; delete the file, or keep the failure again", e.Action.String(), id, nodes)
		}
	}
	return nil
}

// ReadKeptHeader reads a kept case without decoding its actions.
func ReadKeptHeader(name string) (k Kept, err error) {
	data, err := jsonfile.Read(name)
	if err != nil {
		return k, err
	}
	if err := jsonfile.Decode(data, &k); err != nil {
		return k, err
	}
	for number := firstFormat; number <= callerFormat; number++ {
		if k.Format == formatName(number) {
			k.FormatNumber = number
		}
	}
	if k.FormatNumber == 0 {
		return k, fmt.Errorf("format is %q, want %q to %q", k.Format, formatName(firstFormat), formatName(callerFormat))
	}
	if k.FormatNumber == firstFormat && k.Faults == nil {
		k.Faults = []Fault{}
	}
	errs := []error{requireFields(data)}
	if k.Recurrence != nil {
		errs = append(errs, k.Recurrence.Validate())
	}
	if k.Hunt.Until < 0 || k.Hunt.LastFault < 0 {
		errs = append(errs, errors.New("hunt has a negative until or last-fault, want 0 or more"))
	}
	return k, errors.Join(errs...)
}

// requireFields reports the fields that a kept case lacks. Their zero values would replay another run, or none.
func requireFields(data []byte) error {
	var given struct {
		Test   string
		Seed   *uint64
		Faults []struct{ At *sim.Time }
		Call   int
		Run    struct {
			Branches []struct{ At, Seed *json.Number }
			Choices  []struct{ First, Last *json.Number }
		}
	}
	if err := json.Unmarshal(data, &given); err != nil {
		return fmt.Errorf("invalid JSON: %w", err)
	}
	var errs []error
	if given.Test == "" {
		errs = append(errs, errors.New("test is missing, want the name of the test that failed"))
	}
	if given.Seed == nil {
		errs = append(errs, errors.New("seed is missing, want the seed of the run that failed"))
	}
	for i, f := range given.Faults {
		if f.At == nil {
			errs = append(errs, fmt.Errorf("faults[%d].at is missing, want a time in nanoseconds", i))
		}
	}
	if given.Call < 0 {
		errs = append(errs, fmt.Errorf("call is %d, want 0 or more", given.Call))
	}
	for i, b := range given.Run.Branches {
		if b.At == nil || b.Seed == nil {
			errs = append(errs, fmt.Errorf("run.branches[%d] is incomplete, want at and seed", i))
		}
	}
	for i, c := range given.Run.Choices {
		if c.First == nil || c.Last == nil {
			errs = append(errs, fmt.Errorf("run.choices[%d] is incomplete, want first and last", i))
		}
	}
	return errors.Join(errs...)
}

// ReadKept reads a kept case, whose actions may have the types of Actions and more.
func ReadKept(name string, more ...sim.Action) (k Kept, faults sim.Schedule, err error) {
	if k, err = ReadKeptHeader(name); err != nil {
		return k, nil, err
	}
	faults, err = Decode(k.Faults, more...)
	return k, faults, err
}

// highest returns the highest node ID in an action, or Nobody if it has none.
func highest(v reflect.Value) sim.NodeID {
	id := sim.Nobody
	switch {
	case v.Type() == reflect.TypeFor[sim.NodeID]():
		return sim.NodeID(v.Int())
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			id = max(id, highest(v.Field(i)))
		}
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			id = max(id, highest(v.Index(i)))
		}
	}
	return id
}
