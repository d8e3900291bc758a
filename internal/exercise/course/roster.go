package course

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"lightcone/internal/files/textfile"
	"lightcone/internal/input/sheet"
)

// MaxRosterBytes is the size limit of a class list.
const MaxRosterBytes = 16 << 20

// Student is one row of a class list. All of its text is in lower case.
type Student struct {
	IDs   []string `json:"ids"`
	Names []string `json:"names"`
	// aliases are what the student may type instead of an id: a name, or the part of an email address before the @.
	// No other student in the list shares them.
	aliases []string
}

// ReadRoster parses a class list, which is a table with headings, or has one id on each line. name appears in errors.
func ReadRoster(name string, data []byte) ([]Student, error) {
	rows, err := readRows(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	heading := []string{"id"}
	if at := findHeading(rows); at >= 0 {
		heading, rows = rows[at].cells, rows[at+1:]
	} else if at := findUnknownHeading(rows); at >= 0 {
		found := strings.FieldsFunc(strings.Join(rows[at].cells, ","), isSeparator)
		return nil, fmt.Errorf("%s:%d: no column holds student ids: the headings are %q; name each column of ids "+
			`"login", "email" or "student id", and the columns of names "name", or "first name" and "last name"`,
			name, rows[at].line, found)
	}
	var (
		students    []Student
		problems    []error
		lines, uses = map[string]int{}, map[string]int{}
	)
	for _, r := range rows {
		student := r.student(heading)
		if len(student.IDs) == 0 || slices.Equal(r.cells, heading) { // such as Canvas's row of possible points
			continue
		}
		for _, id := range student.IDs {
			if roundedNumber.MatchString(id) {
				problems = append(problems, fmt.Errorf("%s:%d: the id %q is in scientific notation, want all of its digits: format the column as text",
					name, r.line, id))
				break
			}
			if line, ok := lines[id]; ok {
				problems = append(problems, fmt.Errorf("%s:%d: the id %q is also on line %d, want each student once", name, r.line, id, line))
				break
			}
			lines[id] = r.line
		}
		for _, id := range slices.Concat(student.IDs, student.aliases) {
			uses[id]++
		}
		students = append(students, student)
	}
	if len(students) == 0 {
		problems = append(problems, fmt.Errorf("%s: the class list has no students", name))
	}
	for i := range students {
		students[i].aliases = slices.DeleteFunc(students[i].aliases, func(id string) bool { return uses[id] > 1 })
	}
	return students, errors.Join(problems...)
}

// row is a line of a table, with its cells trimmed and in lower case.
type row struct {
	line  int
	cells []string
}

func isSeparator(r rune) bool { return strings.ContainsRune(separators, r) }

// hasColumns reports whether a row has several cells, whichever separator its table uses.
func (r row) hasColumns() bool {
	return len(strings.FieldsFunc(strings.Join(r.cells, ","), isSeparator)) > 1
}

// findHeading returns the index of the row that names a column of ids, or -1. In a plain list, a word such as "sid" is
// a heading only if no id precedes it.
func findHeading(rows []row) int {
	afterID := false
	for i, r := range rows {
		namesIDs := slices.ContainsFunc(r.cells, func(cell string) bool { return columnOf(cell) == studentID })
		if namesIDs && (len(r.cells) > 1 || !afterID) && !isTitle(rows, i) {
			return i
		}
		afterID = afterID || r.cells[0] != "" && !strings.ContainsAny(r.cells[0], " =")
	}
	return -1
}

// isTitle reports whether a row is a single cell above a table with several columns.
func isTitle(rows []row, i int) bool {
	return len(rows[i].cells) == 1 && slices.ContainsFunc(rows[i+1:], row.hasColumns)
}

// findUnknownHeading returns the index of a row that shows that the file is not a plain list of ids, or -1. Such a row
// has several cells, or is a word above student numbers or email addresses.
func findUnknownHeading(rows []row) int {
	if at := slices.IndexFunc(rows, row.hasColumns); at >= 0 {
		return at
	}
	isWord := func(r row) bool { return r.cells[0] != "" && !strings.ContainsAny(r.cells[0], "0123456789@") }
	mayBeLogin := func(r row) bool {
		return strings.ContainsFunc(r.cells[0], unicode.IsLetter) && !strings.Contains(r.cells[0], "@")
	}
	if len(rows) > 2 && isWord(rows[0]) && !slices.ContainsFunc(rows[1:], mayBeLogin) {
		return 0
	}
	return -1
}

// student returns the student in a row. The aliases may still be shared with other students.
func (r row) student(heading []string) Student {
	cells := map[column][]string{}
	for i, cell := range r.cells[:min(len(r.cells), len(heading))] {
		if kind := columnOf(heading[i]); cell != "" && !slices.Contains(cells[kind], cell) {
			cells[kind] = append(cells[kind], cell)
		}
	}
	s := Student{IDs: cells[studentID], Names: names(cells)}
	aliases := slices.Concat(s.Names, cells[participant])
	for _, id := range s.IDs {
		aliases = append(aliases, shortForms(id)...)
	}
	aliases = slices.DeleteFunc(aliases, func(id string) bool { return id == "" || slices.Contains(s.IDs, id) })
	s.aliases = slices.Compact(slices.Sorted(slices.Values(aliases)))
	return s
}

// shortForms returns the other ways to type an id. One may be empty, or the id itself.
func shortForms(id string) []string {
	login, _, _ := strings.Cut(id, "@")
	return []string{login, ungrouped(id)}
}

// names returns the full names in the cells of a row.
func names(cells map[column][]string) []string {
	full := append([]string{}, cells[fullName]...)
	first := strings.Join(cells[firstName], " ")
	last := strings.Join(cells[lastName], " ")
	for _, name := range cells[someName] {
		switch {
		case first != "" && last == "" && !hasWord(name, first):
			last = name
		case last != "" && first == "" && !hasWord(name, last):
			first = name
		default:
			full = append(full, name)
		}
	}
	joined := strings.TrimSpace(first + " " + last)
	if isWhole := first != "" && last != "" || len(full) == 0; isWhole && joined != "" && !slices.Contains(full, joined) {
		full = append(full, joined)
	}
	return full
}

// hasWord reports whether a name has several words, of which some are the given part.
func hasWord(name, part string) bool {
	return name != part && strings.Contains(" "+strings.ReplaceAll(name, ",", " ")+" ", " "+part+" ")
}

// ungrouped returns a student number without the thousands separators that a spreadsheet has added, or "" if the id is
// not such a number. An id has no fraction, so a point and a comma both group digits.
func ungrouped(id string) string {
	if !groupedNumber.MatchString(id) {
		return ""
	}
	return digitsOf(id)
}

var groupedNumber = regexp.MustCompile(`^[1-9]\d{0,2}([.,'’\pZ]\d{3})+$`)

// roundedNumber matches a long student number in scientific notation, in which a spreadsheet drops the last digits.
var roundedNumber = regexp.MustCompile(`^\d[.,]\d+e\+\d+$`)

// wholeNumber matches a student number that pandas or a spreadsheet has saved with a decimal point.
var wholeNumber = regexp.MustCompile(`^(\d+)\.0$`)

// separators are the characters that may separate cells. The comma is last, because it is the default.
const separators = "\t;|,"

// readRows splits a table at the separator that gives it a heading, or else at commas.
func readRows(data []byte) ([]row, error) {
	if len(data) > MaxRosterBytes {
		return nil, fmt.Errorf("the file is larger than %d MB, want a class list", MaxRosterBytes>>20)
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return nil, err
	}
	text = strings.Join(sheet.Lines(text), "\n")
	var rows []row
	for _, separator := range separators {
		reader := csv.NewReader(strings.NewReader(text))
		reader.Comma, reader.Comment, reader.FieldsPerRecord, reader.LazyQuotes = separator, '#', -1, true
		for rows = nil; ; {
			cells, err := reader.Read()
			if err == io.EOF {
				break
			} else if err != nil {
				return nil, err
			}
			for i, cell := range cells {
				cells[i] = wholeNumber.ReplaceAllString(norm.NFC.String(strings.ToLower(strings.TrimSpace(cell))), "$1")
			}
			line, _ := reader.FieldPos(0)
			rows = append(rows, row{line, cells})
		}
		if findHeading(rows) >= 0 {
			break
		}
	}
	return rows, nil
}
