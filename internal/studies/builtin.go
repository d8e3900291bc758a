package studies

import (
	"io/fs"
	files "lightcone/experiments/studies"
	"path"

	"lightcone/experiments/scenario"
)

var builtIn = files.FS

// Names returns the names of the built-in studies, sorted by topic and then by name.
func Names() (names []string) {
	folders, _ := fs.Glob(builtIn, "*/*") // the pattern is valid
	for _, folder := range folders {
		names = append(names, path.Base(folder))
	}
	return names
}

// Folder returns the scenario and the data files of a built-in study. It panics unless exactly one study has the name.
func Folder(name string) fs.FS {
	folders, _ := fs.Glob(builtIn, "*/"+name)
	if len(folders) != 1 {
		panic("studies: want exactly one folder TOPIC/" + name)
	}
	folder, _ := fs.Sub(builtIn, folders[0]) // Glob returns valid paths
	return folder
}

// Text returns the scenario of a built-in study. It panics like Folder.
func Text(name string) []byte {
	text, _ := fs.ReadFile(Folder(name), scenario.Declared) // a folder is embedded for its scenario
	return text
}
