package history

import (
	"encoding/csv"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestRowsWithoutNodeKeepNone(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.csv")
	writeText(t, path, `session,node,kind,key,arg,result,outcome,sent_ms,done_ms,user,object,token
1,,campaign,0,,,ok,0,0,1,election,5
2,n1,write,0,1,,ok,100,110,1,election,5
3,n2,write,0,2,,ok,200,210,1,election,5
4,,resign,0,,,ok,300,300,1,election,5
5,,write,0,3,,rejected,400,400,1,election,
6,,write,0,4,,unknown,500,600,1,election,5
`)
	h, err := Read(path, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"n1", "n2"}; !slices.Equal(h.Facts.Nodes, want) {
		t.Errorf("the nodes are %q, want %q", h.Facts.Nodes, want)
	}
	var exported strings.Builder
	if err := WriteCSV(&exported, h); err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(exported.String())).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, row := range rows {
		got = append(got, row[colNode])
	}
	if want := []string{"node", "", "n1", "n2", "", "", ""}; !slices.Equal(got, want) {
		t.Errorf("the export has the column %q, want %q", got, want)
	}
}
