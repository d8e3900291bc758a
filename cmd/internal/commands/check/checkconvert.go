package check

import (
	"bytes"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"lightcone/cmd/internal/cli"
)

// formOf returns the format that a file's name stands for, or "" if there is none.
func formOf(name string) string {
	return map[string]string{".jsonl": "jsonl", ".edn": "edn", ".csv": "csv"}[strings.ToLower(filepath.Ext(name))]
}

// convert writes the history to a file in another format.
func (f *checked) convert(name string) error {
	if f.recording == nil { // the error has been printed already
		return nil
	}
	if f.Model != "register" && f.Model != "map" {
		return fmt.Errorf("lightcone: --convert does not support %s, a history of a %s, want a register or a map", f.File, f.Model)
	}
	var b bytes.Buffer
	if err := f.recording.Convert(&b, formOf(name)); err != nil {
		return fmt.Errorf("lightcone: %s: %w", f.File, err)
	}
	return cli.SaveFile(name, b.Bytes())
}

// ownHistory matches the files of --convert. Jepsen orders the keys of its events differently.
var ownHistory = regexp.MustCompile(`^\{"format":"lightcone history|` +
	`^client,operation,key,value,expect,result,found,swapped,outcome,invoke,return\r?\n|` +
	`^\{:index 0, :time -?\d+, :process \d+, :type :invoke, :f `)
