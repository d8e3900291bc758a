package course

import (
	"maps"
	"slices"
	"testing"

	"lightcone/internal/testkit/mutants"

	"github.com/stretchr/testify/require"
)

// The cases list each student's ids, and then their aliases.
var rosters = map[string]struct {
	text string
	want [][]string
}{
	"a list":                         {"Ada\r\n\r\nbob@u.example \r\n", [][]string{{"ada"}, {"bob@u.example", "bob"}}},
	"logins with and without digits": {"ada\nbob2\neve3\n", [][]string{{"ada"}, {"bob2"}, {"eve3"}}},
	"a list with an id that is also a heading": {"ada\nsid\nbob\n", [][]string{{"ada"}, {"sid"}, {"bob"}}},
	"Canvas": {"\ufeffStudent,ID,SIS User ID,SIS Login ID,Section,Lab 1\n    Points Possible,,,,,12\n\"Lovelace, Ada\",1815.0,s1,al,A,12\n",
		[][]string{{"1815", "s1", "al", "lovelace, ada"}}},
	"Moodle, with namesakes": {"First name;Last name;Email address\nLi;Wei;w@a.example\nLi;Wei;w@b.example\nZoe\u0308;Ng;z@a.example\n",
		[][]string{{"w@a.example"}, {"w@b.example"}, {"z@a.example", "z", "zoë ng"}}},
	"a Moodle worksheet": {"Identifier,Full name,Email address\nParticipant 7,Li Wei,w@a.example\n",
		[][]string{{"w@a.example", "li wei", "participant 7", "w"}}},
	"German": {"\ufeffVorname;Nachname;ID-Nummer;E-Mail-Adresse\nZoë;Müller;S1001;zmueller@uni.example\nAda;Lovelace;S1005;alovelace@uni.example\n",
		[][]string{{"s1001", "zmueller@uni.example", "zmueller", "zoë müller"}, {"s1005", "alovelace@uni.example", "ada lovelace", "alovelace"}}},
	"French, where nom is the last name":      {"Nom\tPrénom\tNuméro d’identification\nDupré\tLéa\t7\n", [][]string{{"7", "léa dupré"}}},
	"Spanish, where nombre is the first name": {"Nombre,Apellido(s),Número de ID\nJosé,García Ruiz,7\n", [][]string{{"7", "josé garcía ruiz"}}},
	"Windows-1252": {"Name;Login\r\nZo\xeb O\x92Brien;zo\r\n", [][]string{{"zo", "zoë o’brien"}}},
	"thousands separators": {"ID,Section\n\"1,234,567\",A\n4.101,A\n7\u00a0001,A\n",
		[][]string{{"1,234,567", "1234567"}, {"4.101", "4101"}, {"7\u00a0001", "7001"}}},
	"a title and tabs": {"Class of 2026\nName\tLogin\nAda\tal\n", [][]string{{"al", "ada"}}},
}

func TestReadRoster(t *testing.T) {
	for name, roster := range rosters {
		students, err := ReadRoster("class.csv", []byte(roster.text))
		require.NoError(t, err, name)
		var got [][]string
		for _, student := range students {
			got = append(got, slices.Concat(student.IDs, student.aliases))
		}
		require.Equal(t, roster.want, got, name)
	}
	for text, want := range map[string]string{
		"ada\nbob\nADA\nbob\n":         "class.csv:3: the id \"ada\" is also on line 1, want each student once\nclass.csv:4: ",
		"a,b\nc,d\n":                   "class.csv:1: no column holds student ids",
		"Imię;Numer albumu\nZoë;S1\n":  `class.csv:1: no column holds student ids: the headings are ["imię" "numer albumu"]`,
		"学号\t姓名\n1\t李\n":               `the headings are ["学号" "姓名"]`,
		"Opiskelijanumero\n101\n102\n": `the headings are ["opiskelijanumero"]`,
		"id\n1.23457E+11\n":            "is in scientific notation",
		"login\n":                      "has no students",
	} {
		_, err := ReadRoster("class.csv", []byte(text))
		require.ErrorContains(t, err, want)
	}
}

func TestEnrollKeepsPlaces(t *testing.T) {
	c := New("secret")
	for _, text := range []string{"name,login\nLi Wei,lw1\nBob,bob\n", "name,email\nLi Wei,lw2@u.example\nBob,bob@u.example\n"} {
		students, err := ReadRoster("class.csv", []byte(text))
		require.NoError(t, err)
		require.NoError(t, c.Enroll(students))
	}
	for id, want := range map[string]int{"lw1": 0, "li wei": 0, "bob": 1, "bob@u.example": 1, "lw2": 2} {
		place, ok := c.place(id)
		require.True(t, ok, id)
		require.Equal(t, want, place, id)
	}
	require.Equal(t, c.Key, New("secret").Key)
	require.NotEqual(t, New("").Key, New("").Key)
}

func FuzzReadRoster(f *testing.F) {
	for _, roster := range rosters {
		mutants.Add(f, []byte(roster.text))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		students, err := ReadRoster("class.csv", data)
		if err != nil {
			return
		}
		c := New("secret")
		require.NoError(t, c.Enroll(students))
		require.Equal(t, len(students), c.Size(), "no id may belong to two students")
	})
}

func TestEnrollKeepsStudentsApart(t *testing.T) {
	c := New("secret")
	enroll := func(list string) error {
		students, err := ReadRoster("class.csv", []byte(list))
		require.NoError(t, err)
		return c.Enroll(students)
	}
	require.NoError(t, enroll("name,email\nJohn Smith,jsmith@cs.example\n"))
	require.ErrorContains(t, enroll("name,login\nJane Smith,jsmith\n"), `"jane smith" and the listed student "john smith"`)
	require.NoError(t, enroll("name,login\n\"Smith, John\",jsmith\n"))
	require.Equal(t, 1, c.Size())
}

func TestAnEnrolledIDNeverMoves(t *testing.T) {
	const numbered = "id,name,login\n1,Ada Lovelace,ada\n2,Cy Young,cy\n"
	for name, c := range map[string]struct {
		first, later string
		size         int // 0 if the later list is refused
	}{
		"a newcomer shifts the rows": {numbered, "id,name,login\n1,Ada Lovelace,ada\n2,Bea Young,bea\n3,Cy Young,cy\n", 0},
		"a newcomer takes a row":     {numbered, "id,name,login\n1,Ada Lovelace,ada\n2,Bea Arthur,bea\n", 0},
		"rows without names swap":    {"id,login\n1,ada\n2,cy\n", "id,login\n1,cy\n2,ada\n", 0},
		"rows without logins swap":   {"id,name\n1,Ada\n2,Cy\n", "id,name\n1,Cy\n2,Ada\n", 0},
		"a newcomer comes last":      {numbered, numbered + "3,Bea Arthur,bea\n", 3},
		"a new name":                 {numbered, "id,name,login\n1,Augusta King,ada\n", 2},
		"a new login":                {numbered, "id,name,login\n1,Ada Lovelace,al\n", 2},
		"a new surname and login":    {numbered, "id,name,login\n1,Ada King,aking\n", 2},
	} {
		t.Run(name, func(t *testing.T) {
			course := New("secret")
			enroll := func(list string) error {
				students, err := ReadRoster("class.csv", []byte(list))
				require.NoError(t, err)
				return course.Enroll(students)
			}
			require.NoError(t, enroll(c.first))
			before := maps.Clone(course.Students)
			err := enroll(c.later)
			require.Subset(t, course.Students, before)
			if c.size == 0 {
				require.Error(t, err)
				return
			}
			require.NoError(t, err)
			require.Equal(t, c.size, course.Size())
		})
	}
}

func TestStudentsFileLinksNoNameToANumber(t *testing.T) {
	students, err := ReadRoster("class.csv", []byte(`name,student id,email
Ada Example,4711586,ada.example@example.edu
Bob Example,4711587,s4711587@example.edu
Kim Lee,4711588,lee2@example.edu
`))
	require.NoError(t, err)
	c := New("secret")
	require.NoError(t, c.Enroll(students))
	public := Course{Key: c.Key, Students: c.publicPlaces()}
	for typed, isPublic := range map[string]bool{
		"ada example": true, "ada.example": true, "ada.example@example.edu": true, "4711586": false,
		"bob example": false, "s4711587": true, "s4711587@example.edu": true, "4711587": true,
		"kim lee": false, "lee2": true, "lee2@example.edu": true, "4711588": false,
	} {
		want, isListed := c.place(typed)
		require.True(t, isListed, typed)
		got, isFound := public.place(typed)
		require.Equal(t, isPublic, isFound, typed)
		require.True(t, !isFound || got == want, typed)
	}
}
