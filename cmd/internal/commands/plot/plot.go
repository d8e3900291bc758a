package plot

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/files/outfile"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/comparison"
)

// plotting holds the flags of plot.
type plotting struct {
	spec  sweepspec.PlotSpec
	by    []string
	where []string
	out   string

	noTitle   bool
	noCaption bool
}

// Command returns the command plot.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	var f plotting
	cmd := &cobra.Command{
		Use:   "plot DIR --y METRIC [--x FACTOR]",
		Short: "Plot the results of a sweep",
		Long: `Plot a metric from the results of a sweep, as SVG, PNG or PDF. Plot either a statistic of the metric against one of the
varied factors, with 95 % confidence intervals, or the metric's distribution over the runs. Expected values are drawn too.

--x-metric puts the mean of a second metric on the horizontal axis, as in latency against throughput. Each level of the factor
--x is then one point of the curve, with confidence intervals in both directions.

--pooled plots the samples behind the metric in all runs, with one curve per point: request latencies for a percentile such as
latency_p99, and outage lengths for mttr.

--by draws one series for each level of a factor, and --where holds a factor at one level. Any factor that you do not name gets
one panel per level. You can shorten a factor's name if it stays unambiguous: loss for network.loss.`,
		Args: cli.ExactArgs(1, "1: a directory written by lightcone sweep"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("title") && f.spec.Title == "" {
				f.noTitle = true
			}
			return c.plotResults(args[0], f)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.spec.X, "x", "", "factor on the horizontal axis (default: the only factor not otherwise used)")
	flags.StringVar(&f.spec.XMetric, "x-metric", "", "metric whose mean replaces the factor on the horizontal axis, such as throughput")
	flags.StringVar(&f.spec.Y, "y", "", "metric to plot, by id or name")
	flags.StringSliceVar(&f.by, "by", nil, "draw one series per level of this factor (repeatable); in a heat map, one row per level")
	flags.StringVar(&f.spec.Kind, "kind", "", "lines, points, bars, cdf, ccdf, heat, box, violin or histogram (default: lines if x is numeric, else bars, or points for shares near 100 %)")
	flags.BoolVar(&f.spec.Pooled, "pooled", false, "plot the distribution of the samples behind the metric in all runs, as a ccdf or cdf")
	flags.StringVar(&f.spec.Statistic, "statistic", "", "mean, median, share (of runs in which the metric is not 0) or a percentile such as p99 (default mean)")
	flags.StringVar(&f.spec.Log, "log", "", "logarithmic axes: none, x, y or xy (default: x if its levels grow geometrically and the data is not linear; y if the values differ by a factor of 30)")
	flags.StringArrayVar(&f.where, "where", nil, "hold a factor at a level: --where policy=none (repeatable)")
	flags.StringVar(&f.spec.Title, "title", "", "title of the plot (default: the metric and the factors)")
	flags.StringVar(&f.spec.XLabel, "x-label", "", "label of the horizontal axis (default: the factor in words, with its unit)")
	flags.StringVar(&f.spec.YLabel, "y-label", "", "label of the vertical axis (default: the metric, with its unit)")
	flags.StringArrayVar((*[]string)(&f.spec.Legend), "legend", nil, "name of a series; repeat it for each series, in the order of their levels")
	flags.StringVar(&f.spec.XRange, "x-range", "", "range of the horizontal axis in the unit of its label: 0..500, or 0.. to fit one end to the data")
	flags.StringVar(&f.spec.YRange, "y-range", "", "range of the vertical axis, written like --x-range")
	flags.StringVar(&f.spec.Width, "width", "", "width in cm, mm, in or pt, such as 8.5cm; text keeps its size (default 14cm)")
	flags.StringVar(&f.spec.Height, "height", "", "height, written like --width (default: as high as the contents need)")
	flags.BoolVar(&f.noTitle, "no-title", false, "leave the title out of the image, as --title '' does")
	flags.BoolVar(&f.noCaption, "no-caption", false, "leave the caption out of the image; it is still printed")
	flags.StringVarP(&f.out, "out", "o", "", "output file, .svg, .png or .pdf (default: an SVG in the current directory, named after the metric and the factors)")
	return cmd
}

func (c *command) plotResults(dir string, f plotting) error {
	if err := f.complete(dir); err != nil {
		return err
	}
	results, err := comparison.ReadResults(dir)
	if err != nil {
		return err
	}
	drawn, err := results.Plot(f.spec)
	if err != nil {
		return err
	}
	if note := results.VersionNote(); note != "" {
		fmt.Fprintf(c.Err, "note: %s\n", note)
	}
	description := drawn.Alt() // with the title and the caption, which the user may want to put elsewhere
	if f.noTitle {
		drawn.Title = ""
	}
	if f.noCaption {
		drawn.Caption = ""
	}
	encode := drawn.SVG
	switch filepath.Ext(f.out) {
	case ".png":
		encode = func() ([]byte, error) { return signed(drawn.PNG()) }
	case ".pdf":
		encode = drawn.PDF
	}
	data, err := encode()
	if err != nil {
		return err
	}
	if err := outfile.Check("lightcone: --out", f.out, ownPlot); err != nil {
		return err
	}
	if err := cli.SaveFile(f.out, data); err != nil {
		return err
	}
	fmt.Fprintf(c.Out, "%s\n\n%s\n", description, f.out)
	return nil
}

// signed names lightcone as the software that wrote a PNG file. Without that, nothing tells a plot from another picture.
func signed(picture []byte, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	const headerSize = 33 // the signature and the chunk IHDR
	const kind, text = "tEXt", "Software\x00lightcone"
	chunk := binary.BigEndian.AppendUint32(nil, uint32(len(text)))
	chunk = append(chunk, kind+text...)
	chunk = binary.BigEndian.AppendUint32(chunk, crc32.ChecksumIEEE([]byte(kind+text)))
	return slices.Insert(picture, headerSize, chunk...), nil
}

// ownPlot matches what the plotting library writes.
var ownPlot = regexp.MustCompile(`^<\?xml.*\n<!-- Generated by SVGo and Plotinum|^\x89PNG(?s:.{33})tEXtSoftware\x00lightcone|^%PDF-1\.[34]\n(%.*\n)?3 0 obj\n<</Type /Page\n`)

// complete parses the structured flags into f.spec, and reports all invalid ones.
func (f *plotting) complete(dir string) error {
	var errs []error
	f.spec.By = f.by
	for _, w := range f.where {
		factor, level, ok := strings.Cut(w, "=")
		if !ok || factor == "" {
			errs = append(errs, fmt.Errorf("lightcone: --where is %q, want FACTOR=LEVEL such as policy=none", w))
		}
		f.spec.Where = append(f.spec.Where, sweepspec.FactorLevel{Factor: factor, Level: level})
	}
	if f.out == "" {
		f.out = f.spec.FileName() + ".svg"
	}
	if ext := filepath.Ext(f.out); ext != ".svg" && ext != ".png" && ext != ".pdf" {
		errs = append(errs, fmt.Errorf("lightcone: --out is %s, want a file that ends in .svg, .png or .pdf", f.out))
	}
	if filepath.Clean(filepath.Dir(f.out)) == filepath.Clean(dir) {
		errs = append(errs, fmt.Errorf("lightcone: --out is %s, want a file outside of %s, because the next sweep replaces that whole directory", f.out, dir))
	}
	return errors.Join(errs...)
}
