package course

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"
)

// Pack returns the folders student and teacher for the course's labs. goSource is the result of [GoSource], or nil if
// the course has no Go lab. program is the lightcone command for Gradescope; without it there is no autograder.
func (c Course) Pack(goSource Files, program []byte) (Files, error) {
	const student, teacher = "student/notebooks/", "teacher/notebooks/"
	builtIn, err := BuiltIn()
	description, teacherErr := json.MarshalIndent(c, "", " ")
	studentFile, studentErr := c.forStudents()
	if err := errors.Join(err, teacherErr, studentErr); err != nil {
		return nil, err
	}
	all := builtIn.With(c.Own)
	all[defaultsFile] = c.Defaults + "\n"
	files := all.only(c.Labs).where(isForStudents).Under(student)
	maps.Copy(files, all.where(isForTeachers).Under(teacher))
	for name, text := range files {
		if dir := path.Dir(name) + "/"; path.Ext(name) == ".ipynb" && (dir == student || dir == teacher) {
			files[name] = strings.Replace(text, `"lightcone": {`, `"lightcone": {"course": "`+c.hash("course")+`",`, 1)
		}
	}
	for _, name := range []string{teacher + "course.json", "teacher/course.json"} {
		files[name] = string(description) + "\n"
	}
	files[student+"course.json"] = string(studentFile) + "\n"
	files[student+"syllabus.md"] = c.syllabus(builtIn["syllabus.md"])
	files["student/README.md"] = builtIn["handout/student.txt"]
	files["teacher/README.md"] = builtIn["handout/teacher.txt"]
	maps.Copy(files, goSource.Arranged("student/"))
	if program != nil {
		bundle := Files{"lightcone": string(program), "course.json": files["teacher/course.json"],
			"setup.sh": builtIn["handout/setup.sh"], "run_autograder": builtIn["handout/run_autograder"]}
		for name, text := range goSource {
			bundle["go/"+name] = text
		}
		files["teacher/gradescope.zip"], err = bundle.zip()
	}
	return files, err
}

func isForStudents(name string) bool {
	first, _, _ := strings.Cut(name, "/")
	return path.Ext(first) == ".ipynb" || slices.Contains([]string{"labs.py", "lightcone.py", "labkit", "scenarios", "support"}, first)
}

func isForTeachers(name string) bool { return path.Dir(name) != "handout" && name != "syllabus.md" }

// syllabus adds the instructor's labs to the built-in syllabus. If no built-in lab is handed out, it lists only those.
func (c Course) syllabus(builtIn string) string {
	own := c.Own.only(c.Labs).Names()
	var list strings.Builder
	for _, lab := range own {
		page := c.Own.page(lab)
		fmt.Fprintf(&list, "* [%s](%s)\n", page, (&url.URL{Path: page}).EscapedPath())
	}
	switch len(own) {
	case 0:
		return builtIn
	case len(c.Labs):
		return "# Syllabus\n\n" + list.String()
	}
	return builtIn + "\n## This course's own labs\n\nA lab in this list replaces any lab above with the same number or name.\n\n" + list.String()
}

// Arranged returns the result of [GoSource] as students get it: the labs in the folder notebooks, and lightcone's
// packages out of the way in the folder simulator. Each name starts with prefix.
func (f Files) Arranged(prefix string) Files {
	files := Files{}
	for name, text := range f {
		rest, isInNotebooks := strings.CutPrefix(name, "notebooks/")
		switch {
		case !isInNotebooks || !inGoModule(rest):
			files[prefix+"simulator/"+name] = text
		case path.Base(name) == "go.mod":
			files[prefix+name] = strings.Replace(text, "=> ../..", "=> ../../simulator", 1)
		default:
			files[prefix+name] = text
		}
	}
	return files
}
