package spans

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"lightcone/internal/files/textfile"
)

// maxErrors is the number of bad files after which Load gives up.
const maxErrors = 10

// Load reads files and folders, including subfolders. The name "-" stands for stdin. In a folder, hidden files are
// ignored, and files that are not exports of traces are skipped and counted.
func Load(names []string, stdin io.Reader) (*Set, error) {
	l := loader{set: &Set{}}
	for _, name := range names {
		if name == "-" {
			l.note(l.set.Read("stdin", stdin))
		} else if info, err := os.Stat(name); err == nil && info.IsDir() {
			l.folder(name)
		} else {
			l.note(l.file(name))
		}
		if l.stopped {
			break
		}
	}
	if len(l.errs) > 0 {
		return nil, errors.Join(l.errs...)
	}
	return l.set, nil
}

type loader struct {
	set     *Set
	errs    []error
	stopped bool
}

func (l *loader) note(err error) {
	if err != nil {
		l.errs = append(l.errs, err)
		_, limit := errors.AsType[limitError](err)
		l.stopped = limit || len(l.errs) >= maxErrors
	}
}

func (l *loader) file(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return fmt.Errorf("%s: %w, want a file or a folder of traces, or - for stdin", name, errors.Unwrap(err))
	}
	defer f.Close()
	if info, err := f.Stat(); err == nil && l.set.size+info.Size() > MaxBytes {
		return fmt.Errorf("%s: %w", name, tooLarge())
	}
	return l.set.Read(name, f)
}

func (l *loader) folder(dir string) {
	files, errs := l.set.Files, len(l.errs)
	var skipped error
	// The separator makes WalkDir follow dir if it is a symbolic link.
	root := strings.TrimSuffix(dir, string(filepath.Separator)) + string(filepath.Separator)
	l.note(filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		hidden := name != root && strings.HasPrefix(entry.Name(), ".")
		if hidden && entry.IsDir() {
			return fs.SkipDir
		}
		if info, err := os.Stat(name); hidden || err != nil || !info.Mode().IsRegular() {
			return nil
		}
		err = l.file(name)
		meantAsExport := strings.Contains(strings.ToLower(entry.Name()), "json") ||
			errors.As(err, new(damagedError)) || errors.As(err, new(limitError))
		if err != nil && (errors.Is(err, errNoSpans) || !meantAsExport) {
			l.set.Skipped.Add(1, "file", "not an export of traces")
			skipped = err
		} else if l.note(err); l.stopped {
			return fs.SkipAll
		}
		return nil
	}))
	if l.set.Files == files && len(l.errs) == errs {
		l.note(errors.Join(fmt.Errorf("%s: no file in the folder has spans, %s", dir, wantFormats), skipped))
	}
}

// otherFormats lists the first bytes of files that are often mistaken for a readable export.
var otherFormats = []struct{ prefix, what string }{
	{"PK\x03\x04", "a zip archive (unpack it and name the folder)"},
	{"\x28\xb5\x2f\xfd", "compressed with zstd (pipe it through zstd -dc)"},
	{"PAR1", "a Parquet file"},
	{"<", "HTML or XML, perhaps a login page or an error page"},
	{"# HELP", "Prometheus metrics"},
	{"# TYPE", "Prometheus metrics"},
}

// decode returns the text of a stream in UTF-8, without compression and without a byte order mark.
func decode(in io.Reader) (*bufio.Reader, error) {
	b := bufio.NewReaderSize(in, 1<<16)
	if head, _ := b.Peek(2); string(head) == "\x1f\x8b" {
		z, err := gzip.NewReader(b)
		if err != nil {
			return nil, fmt.Errorf("the gzip header is damaged (%w), want a complete export: download it again", err)
		}
		b = bufio.NewReaderSize(z, 1<<16)
	}
	b = bufio.NewReaderSize(textfile.Reader(b), 1<<16)
	head, _ := b.Peek(512) // the next read repeats any error
	if what := otherFormat(head); what != "" {
		return nil, fmt.Errorf("the file is %s, %w", what, errNoSpans)
	}
	return b, nil
}

// otherFormat says what a file is if its first bytes show a known format other than JSON.
func otherFormat(head []byte) string {
	text := bytes.TrimSpace(head)
	for _, f := range otherFormats {
		if bytes.HasPrefix(text, []byte(f.prefix)) {
			return f.what
		}
	}
	binary := bytes.ContainsFunc(head, func(c rune) bool { return c < '\t' || c > '\r' && c < ' ' })
	switch {
	case len(head) > 262 && string(head[257:262]) == "ustar":
		return "a tar archive (unpack it and name the folder)"
	case binary && (head[0] == '\n' || len(head) > 4 && head[0] == 0 && head[4] == '\n'): // field 1, or a length and field 1
		return "binary, probably protobuf (set format: json in the collector's file exporter)"
	}
	return ""
}
