package course

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// column says what a column of a class list holds.
type column int

const (
	ignored     column = iota
	studentID          // a login, a student number or an email address
	participant        // the number of a Moodle grading worksheet, as in "Participant 657717"
	fullName
	firstName
	lastName
	someName // the full name, or the other part if the table has a column for one part
)

// headings lists the usual headings of class lists in English, German, French, Spanish, Italian, Portuguese and Dutch.
var headings = map[column][]string{
	studentID: {
		"ID", "SIS User ID", "SIS Login ID", "SID", "login", "username", "ID number", "student ID", "student number",
		"email", "email address",
		"ID-Nummer", "Matrikelnummer", "Anmeldename", "Benutzername", "E-Mail-Adresse",
		"numéro d'identification", "numéro d'étudiant", "nom d'utilisateur", "adresse de courriel", "courriel",
		"número de ID", "número ID", "nombre de usuario", "dirección de correo", "correo electrónico",
		"codice identificativo", "matricola", "indirizzo email",
		"número de identificação", "endereço de email",
		"studentnummer", "gebruikersnaam", "e-mailadres",
	},
	participant: {"identifier"},
	fullName: {
		"full name", "student", "student name", "sortable name",
		"vollständiger Name", "nom complet", "nombre completo", "nome completo", "volledige naam",
	},
	firstName: {"first name", "given name", "Vorname", "prénom", "voornaam"},
	lastName: {
		"last name", "surname", "family name", "Nachname", "nom de famille",
		"apellido", "apellidos", "cognome", "sobrenome", "apelido", "achternaam",
	},
	someName: {"name", "nom", "nombre", "nome", "naam"},
}

var columnByHeading = func() map[string]column {
	columns := map[string]column{}
	for kind, names := range headings {
		for _, name := range names {
			columns[bare(name)] = kind
		}
	}
	return columns
}()

func columnOf(heading string) column { return columnByHeading[bare(heading)] }

// bare returns the letters and digits of a heading in lower case, without accents.
func bare(heading string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, norm.NFD.String(heading))
}
