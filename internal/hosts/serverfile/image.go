package serverfile

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"raftsim/internal/linux/image"
	"raftsim/internal/linux/kernel"
)

// ImageHereDir is the value of {here} on a host with an image, which usually has its own files at [HereDir].
const ImageHereDir = "/raftsim/here"

// here returns the value of {here}.
func (h *Host) here() string {
	if h.Image != nil {
		return ImageHereDir
	}
	return HereDir
}

// ParseMount reads "SOURCE:PATH", optionally followed by ":ro" or ":rw". The source may be relative.
func ParseMount(text string) (b kernel.Bind, ok bool) {
	text, b.ReadOnly = strings.CutSuffix(strings.TrimSuffix(text, ":rw"), ":ro")
	i := strings.LastIndex(text, ":/")
	if i <= 0 {
		return b, false
	}
	b.Source, b.Path = text[:i], path.Clean(text[i+1:])
	return b, b.Path != "/" && !strings.Contains(b.Path, ":")
}

// ParseData reads an element of data: a directory, optionally followed by ":ro", ":nocopy" or ":ro,nocopy".
func ParseData(text string) (dir string, options kernel.DataOptions) {
	i := strings.LastIndex(text, ":")
	if i < 0 {
		return text, options
	}
	for option := range strings.SplitSeq(text[i+1:], ",") {
		switch option {
		case "ro":
			options.ReadOnly = true
		case "nocopy":
			options.NoCopy = true
		default: // the colon is a part of the name
			return text, kernel.DataOptions{}
		}
	}
	return text[:i], options
}

// filesystem checks the keys that describe a host's root file system, as they are written.
func (v validator) filesystem(h *Host, available string) {
	if h.Image != nil && h.Image.Text == "" {
		v.errorf(h.Image.Position, "expected the name of an image, such as store:1.2, or a path such as ./store.tar")
	}
	for _, t := range h.Mounts {
		v.templates(available, t)
		if _, ok := ParseMount(t.Expand(SampleVars())); !ok {
			v.errorf(t.Position, `expected a file or directory and an absolute path, such as "./src:/app" or "./a:/a:ro"`)
		}
	}
}

// UseImage sets [Host.Root], and completes the description with the image's command, health check and stop signal.
func (h *Host) UseImage(img *image.Image) error {
	h.Root = img
	literal := func(words []string) (templates []Template) {
		for _, word := range words {
			templates = append(templates, Template{h.Image.Position, Escape(word)})
		}
		return templates
	}
	if h.Command == nil && !h.Idle {
		if h.Command = literal(img.Command(nil, nil)); h.Command == nil {
			return fmt.Errorf("image %s has neither an ENTRYPOINT nor a CMD; add the key command", img.Name)
		}
	}
	if name := img.Config.StopSignal; h.StopSignal == nil && name != "" {
		signal, err := ParseSignal(name)
		if err != nil {
			return fmt.Errorf("image %s has the unsupported STOPSIGNAL %s; add the key stop_signal", img.Name, name)
		}
		h.StopSignal = &signal
	}
	if check := img.Config.Healthcheck; h.Healthcheck == nil && check != nil && len(check.Test) > 1 {
		command := check.Test[1:]
		if shell := img.Config.Shell; check.Test[0] == "CMD-SHELL" && len(shell) > 0 {
			command = slices.Concat(shell, command)
		} else if check.Test[0] == "CMD-SHELL" {
			command = slices.Concat([]string{"/bin/sh", "-c"}, command)
		}
		h.Healthcheck = new(Healthcheck{
			Position: h.Image.Position, Command: literal(command), Interval: max(check.Interval, 0),
			Timeout: max(check.Timeout, 0), Retries: max(check.Retries, 0), StartPeriod: max(check.StartPeriod, 0),
		}.WithDefaults())
	}
	return nil
}

// DefaultWorkdir returns the working directory of a program that sets none.
func (h *Host) DefaultWorkdir() string {
	if h.Root == nil {
		return kernel.DataDir
	}
	return path.Join("/", h.Root.Config.WorkingDir)
}
