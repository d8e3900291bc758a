package course

import (
	"embed"
	"fmt"
	"io/fs"
	"strings"

	"golang.org/x/mod/modfile"
)

//go:embed all:_template
var templates embed.FS

// NewNotebookLab returns the files of a small notebook lab that works. title is part of the notebook's file name.
func NewNotebookLab(number int, title string) (Files, error) {
	return fromTemplate("notebook", strings.NewReplacer(
		"13-example", fmt.Sprintf("%02d-%s", number, title),
		"lab13", fmt.Sprintf("lab%02d", number),
		"Lab(13", fmt.Sprintf("Lab(%d", number),
		"# 13.", fmt.Sprintf("# %d.", number),
	))
}

// NewGoLab returns the files of a small Go lab that works. Its module finds lightcone in the directory source.
func NewGoLab(name, source string, sourceGoMod []byte) (Files, error) {
	if err := checkGoLabName(name); err != nil {
		return nil, err
	}
	lightcone, err := modfile.ParseLax("go.mod", sourceGoMod, nil)
	if err != nil || lightcone.Module == nil || lightcone.Go == nil {
		return nil, fmt.Errorf("the go.mod in %s is damaged; name a clone, or a release archive's folder source, with --lightcone DIR", source)
	}
	files, err := fromTemplate("go", strings.NewReplacer("yourlab", name))
	if err != nil {
		return nil, err
	}
	const goMod = "module example.org/%s\n\ngo %s\n\nrequire %[3]s v0.0.0\n\nreplace %[3]s => %s\n"
	files[name+"/go.mod"] = fmt.Sprintf(goMod, name, lightcone.Go.Version, lightcone.Module.Mod.Path, modfile.AutoQuote(source))
	return files, nil
}

// fromTemplate returns the files of a template, with replacements in their names and their text.
func fromTemplate(kind string, named *strings.Replacer) (Files, error) {
	root, err := fs.Sub(templates, "_template/"+kind)
	if err != nil {
		return nil, err
	}
	original := Files{}
	if err := original.copy(root, "", "*"); err != nil {
		return nil, err
	}
	files := Files{}
	for name, text := range original {
		files[named.Replace(name)] = named.Replace(text)
	}
	return files, nil
}
