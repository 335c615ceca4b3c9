package sweep

import (
	_ "embed" // for the page's template
	"html/template"
	"io"
)

//go:embed report.html
var reportTemplate string

// WriteReport writes one HTML page that needs no network.
func (s *Sweep) WriteReport(w io.Writer, p Program) error {
	page, err := template.New("report").Funcs(template.FuncMap{
		"replay": p.Replay,
		"svg":    func(plot Plot) template.HTML { return template.HTML(plot.SVG) }, // canvas escapes all text
	}).Parse(reportTemplate)
	if err != nil {
		return err
	}
	runs := uint64(0)
	for _, c := range s.Combinations {
		runs += c.Runs
	}
	return page.Execute(w, struct {
		*Sweep
		Subject  string
		Runs     uint64
		Sections []Section
	}{s, p.Subject, runs, s.Plots(p)})
}
