package process

import (
	_ "embed"
	"fmt"
	"strings"
)

// Defaults is the built-in configuration.
//
//go:embed defaults.conf
var Defaults string

// Setting is one line of a configuration.
type Setting struct {
	Key   string
	Value string
}

// ParseSetting parses a line of the form key=value.
func ParseSetting(line string) (Setting, error) {
	key, value, ok := strings.Cut(line, "=")
	if !ok || key == "" {
		return Setting{}, fmt.Errorf("got %q, want key=value", line)
	}
	return Setting{Key: key, Value: value}, nil
}

// String returns the setting as a line.
func (s Setting) String() string {
	return s.Key + "=" + s.Value
}
