package lockstep

import (
	"debug/buildinfo"
	"debug/elf"
	"debug/macho"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/internal/host/build"
)

// The go command puts these marks around the build information of a binary (cmd/go/internal/modload/build.go).
const (
	infoStart = "\x30\x77\xaf\x0c\x92\x74\x08\x02\x41\xe1\xc1\x07\xe6\xd6\x18\xe6"
	infoEnd   = "\xf9\x32\x43\x31\x86\x18\x20\x72\x00\x82\x42\x10\x41\x16\xd8\xf2"
)

// reproduces reports whether a build of the source, without the patch, has the same code and data as a binary. The dates of
// files cannot show that: the line table lacks files without functions, and -trimpath hides the linker's flags.
func reproduces(source build.Node, binary string, info *buildinfo.BuildInfo) (bool, error) {
	dir, err := os.MkdirTemp("", "lightcone-rebuild-")
	if err != nil {
		return false, err
	}
	defer os.RemoveAll(dir)
	rebuilt := filepath.Join(dir, "node")
	if err := rebuild(source, binary, info, rebuilt); err != nil {
		return false, err
	}
	want, err := loadedBytes(binary)
	if err != nil {
		return false, err
	}
	got, err := loadedBytes(rebuilt)
	return slices.Equal(got, want), err
}

// rebuild builds the source with the settings that a binary records. The result gets the binary's own build information
// and ID, because these change with every commit and every untracked file, even if the program does not.
func rebuild(source build.Node, binary string, info *buildinfo.BuildInfo, output string) error {
	flags := []string{"-buildvcs=false"}
	env := []string{"GOPROXY=off"}
	for _, s := range info.Settings {
		switch {
		case strings.HasPrefix(s.Key, "-"):
			flags = append(flags, s.Key+"="+s.Value)
		case s.Key == strings.ToUpper(s.Key):
			env = append(env, s.Key+"="+s.Value)
		}
	}
	run := func(args ...[]string) ([]byte, error) {
		cmd := exec.Command("go", slices.Concat(args...)...)
		cmd.Dir = source.Dir
		cmd.Env = append(cmd.Environ(), env...)
		return cmd.Output()
	}
	id, err := run([]string{"tool", "buildid", binary})
	if err != nil {
		return err
	}
	const archive = "{{if .Export}}packagefile {{.ImportPath}}={{.Export}}{{end}}"
	program := source.Request().Package
	config, err := run([]string{"list", "-deps", "-export", "-f", archive}, flags, program)
	if err != nil {
		return err
	}
	recorded := *info
	recorded.GoVersion = "" // the linker stores it elsewhere
	config = fmt.Appendf(config, "modinfo %q\n", infoStart+recorded.String()+infoEnd)
	configFile := output + ".importcfg"
	if err := os.WriteFile(configFile, config, 0o600); err != nil {
		return err
	}
	link := fmt.Sprintf("-ldflags=%s -buildid=%s -importcfg '%s'", source.LDFlags, strings.TrimSpace(string(id)), configFile)
	_, err = run([]string{"build", "-o", output}, flags, []string{link}, program)
	return err
}

// loadedBytes returns the code and data of a binary, without its notes, symbols and debugging information.
func loadedBytes(path string) ([]byte, error) {
	var sections []io.Reader
	if f, err := elf.Open(path); err == nil {
		defer f.Close()
		for _, s := range f.Sections {
			if s.Flags&elf.SHF_ALLOC != 0 && s.Type == elf.SHT_PROGBITS {
				sections = append(sections, s.Open())
			}
		}
		return io.ReadAll(io.MultiReader(sections...))
	}
	f, err := macho.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	for _, s := range f.Sections {
		if isInFile := s.Offset != 0; isInFile && s.Seg != "__DWARF" {
			sections = append(sections, s.Open())
		}
	}
	return io.ReadAll(io.MultiReader(sections...))
}
