// Package outfile decides whether a flag that names one output file may replace what is there.
package outfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"strings"
)

// headSize is how much of a file tells who wrote it.
const headSize = 8 << 10

// Check returns an error if writing a file would destroy one of the command's inputs, or a file that the flag has not written.
// own matches the start of the flag's files. It sees each byte as one character, so that it can match a binary format.
func Check(flag, name string, own *regexp.Regexp, inputs ...string) error {
	info, err := os.Stat(name)
	if name == "" || errors.Is(err, fs.ErrNotExist) || err == nil && !info.Mode().IsRegular() { // a pipe loses nothing
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s: %w", flag, err)
	}
	for _, input := range inputs {
		if other, err := os.Stat(input); err == nil && os.SameFile(info, other) {
			return fmt.Errorf("%s is the input %s, want another name", flag, input)
		}
	}
	head, err := headOf(name)
	if err != nil {
		return fmt.Errorf("%s: %w", flag, err)
	}
	if head != "" && !own.MatchString(head) {
		return fmt.Errorf("%s is %s, which holds something else; choose another name, or delete that file", flag, name)
	}
	return nil
}

func headOf(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, headSize))
	var head strings.Builder
	for _, b := range data {
		head.WriteRune(rune(b))
	}
	return head.String(), err
}
