package findings_test

import (
	"bytes"
	"encoding/csv"
	"encoding/xml"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/services/findings"
)

var out = flag.String("out", "", "a directory for the files of all systems, to look at")

func TestEverySystemHasSoundFilesAndWords(t *testing.T) {
	for name, tr := range gallery() {
		t.Run(name, func(t *testing.T) {
			r := tr.run()
			files, err := findings.Analyze(r).Files(findings.Analyze(r).Figures(name + ", seed 1"))
			require.NoError(t, err)
			require.Len(t, findings.Analyze(r).Table().Rows, len(tr.Services))
			require.NotEmpty(t, findings.Analyze(r).MeasuresUnderFaults())
			text := strings.Join(findings.Analyze(r).Findings(), "\n")
			t.Log(text)
			text += fmt.Sprint(findings.Analyze(r).Table())
			for _, f := range files {
				if text += string(f.Data); filepath.Ext(f.Name) == ".svg" {
					require.NotEmpty(t, described(t, f.Data), f.Name)
				} else {
					cells(t, f.Data)
				}
				if *out != "" {
					require.NoError(t, os.WriteFile(filepath.Join(*out, name+"-"+f.Name), f.Data, 0o644))
				}
			}
			for _, slip := range []string{"NaN", "Inf", "%!", `="-`} {
				require.False(t, strings.Contains(text, slip), slip)
			}
		})
	}
}

func described(t *testing.T, svg []byte) string {
	var diagram struct {
		Desc string `xml:"desc"`
	}
	require.NoError(t, xml.Unmarshal(svg, &diagram))
	return diagram.Desc
}

func cells(t *testing.T, data []byte) [][]string {
	rows, err := csv.NewReader(bytes.NewReader(data)).ReadAll()
	require.NoError(t, err)
	return rows
}

func TestNamesStayText(t *testing.T) {
	r := circles().run()
	files, err := findings.Analyze(r).Files(findings.Analyze(r).Figures("<b>\x00"))
	require.NoError(t, err)
	data := map[string][]byte{}
	for _, f := range files {
		data[f.Name] = f.Data
		require.False(t, filepath.Ext(f.Name) == ".svg" && bytes.Contains(f.Data, []byte("<b>")), f.Name)
	}
	for i, name := range oddNames {
		require.Contains(t, described(t, data["system.svg"]), name)
		require.Equal(t, strings.Replace(name, "=", "'=", 1), cells(t, data["services.csv"])[1+i][3])
	}
}

func TestOneRunHasOneSetOfPictures(t *testing.T) {
	require.Equal(t, findings.Analyze(twenty(3).run()).Figures(""), findings.Analyze(twenty(3).run()).Figures(""))
}
