package site

import (
	"fmt"
	"slices"

	"lightcone/internal/input/document"
)

// table has a run in each cell. The page runs a cell once the reader has predicted its verdict.
type table struct {
	Columns []string
	Rows    []tableRow
}

type tableRow struct {
	Name    string
	Sources []string // the scenario of each column
}

type tableFile struct {
	Columns []headingFile `yaml:"columns" jsonschema:"required,minItems=1,maxItems=4" jsonschema_description:"the columns, such as algorithms"`
	Rows    []headingFile `yaml:"rows" jsonschema:"required,minItems=1,maxItems=8" jsonschema_description:"the rows, such as faults"`
}

type headingFile struct {
	Name string   `yaml:"name" jsonschema:"required,minLength=1,maxLength=40" jsonschema_description:"the heading"`
	Set  []string `yaml:"set" jsonschema_description:"overrides, as after --set, for the cells under this heading"`
}

// readTable returns the table of a step, or nil if it has none. A cell has the step's scenario, with the overrides of its column
// and then those of its row. The files that the cells need are added to s.
func (t *Tour) readTable(step int, s *tourScenario, f *tableFile) (_ *table, problems document.Problems) {
	if f == nil {
		return nil, nil
	}
	path := func(list string, i int) string { return fmt.Sprintf("$.steps[%d].table.%s[%d]", step, list, i) }
	read := &table{}
	for i, column := range f.Columns {
		read.Columns = append(read.Columns, column.Name)
		_, err := s.with(column.Set)
		problems = append(problems, t.moved(path("columns", i), err)...)
	}
	if len(problems) > 0 { // every row would repeat them
		return nil, problems
	}
	for i, row := range f.Rows {
		cells := tableRow{Name: row.Name}
		for _, column := range f.Columns {
			cell, err := s.with(slices.Concat(column.Set, row.Set))
			if err != nil {
				problems = append(problems, t.moved(path("rows", i), err)...)
				break
			}
			s.files = cell.files
			cells.Sources = append(cells.Sources, cell.source)
		}
		read.Rows = append(read.Rows, cells)
	}
	return read, problems
}
