package image

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

const (
	dockerManifest, ociIndex = "manifest.json", "index.json"

	maxJSONSize = 16 << 20
	// maxManifests and maxNesting bound the walk through nested indexes.
	maxManifests, maxNesting = 10_000, 8
)

// listing is an image as its source describes it.
type listing struct {
	// Names holds its tags, and Manifests the digests of its manifest and of the indexes that contain that.
	Names, Manifests []string
	// Platform is set if the image cannot run. Config and Layers may then be missing.
	Platform string
	Config   []byte
	// Layers holds file names in the source, the lowest layer first.
	Layers []string
}

// listImages reads both formats, because docker save writes both since Docker 25, and only the OCI index has the
// digests of manifests and the variants for other platforms.
func listImages(open fileSet) ([]listing, error) {
	l := &lister{open: open}
	var saved []struct {
		Config           string
		RepoTags, Layers []string
	}
	savedErr := l.readJSON(dockerManifest, &saved)
	if savedErr != nil && !errors.Is(savedErr, fs.ErrNotExist) {
		return nil, savedErr
	}
	for _, s := range saved {
		if err := l.add(listing{Names: s.RepoTags, Layers: s.Layers}, s.Config); err != nil {
			return nil, err
		}
	}
	var index v1.IndexManifest
	switch err := l.readJSON(ociIndex, &index); {
	case errors.Is(err, fs.ErrNotExist) && savedErr != nil:
		return nil, fmt.Errorf("it has neither %s nor %s; create it with docker save, not docker export",
			dockerManifest, ociIndex)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return nil, err
	}
	for _, d := range index.Manifests {
		var names []string
		if name := cmp.Or(d.Annotations["io.containerd.image.name"],
			d.Annotations["org.opencontainers.image.ref.name"]); name != "" {
			names = []string{name}
		}
		if err := l.visit(d, listing{Names: names}); err != nil {
			return nil, err
		}
	}
	return l.images, nil
}

type lister struct {
	open    fileSet
	images  []listing
	visited int
}

func (l *lister) read(name string) ([]byte, error) {
	r, err := l.open(name)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(io.LimitReader(r, maxJSONSize+1))
	if len(data) > maxJSONSize {
		err = fmt.Errorf("%s is larger than %d MiB", name, maxJSONSize>>20)
	}
	return data, errors.Join(err, r.Close())
}

func (l *lister) readJSON(name string, v any) error {
	data, err := l.read(name)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, v); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// add lists an image whose configuration is in the named file.
func (l *lister) add(image listing, configFile string) (err error) {
	if image.Config, err = l.read(configFile); err != nil {
		return err
	}
	config, err := parseConfig(image.Config)
	if err != nil {
		return fmt.Errorf("%s: %w", configFile, err)
	}
	if !runnable(config.OS, config.Architecture) {
		image.Platform = config.OS + "/" + config.Architecture
	}
	l.images = append(l.images, image)
	return nil
}

func blobName(d v1.Descriptor) string { return path.Join("blobs", d.Digest.Algorithm, d.Digest.Hex) }

// visit lists the images below an OCI descriptor. It skips artifacts such as attestations.
func (l *lister) visit(d v1.Descriptor, image listing) error {
	if l.visited++; l.visited > maxManifests || len(image.Manifests) > maxNesting {
		return fmt.Errorf("%s leads to too many manifests", ociIndex)
	}
	image.Manifests = append(slices.Clip(image.Manifests), d.Digest.String())
	if p := d.Platform; p != nil && !runnable(p.OS, p.Architecture) {
		if image.Platform = p.OS + "/" + p.Architecture; p.OS != "unknown" {
			l.images = append(l.images, image)
		}
		return nil
	}
	if !d.MediaType.IsIndex() && !d.MediaType.IsImage() {
		return nil
	}
	var manifest struct {
		Manifests, Layers []v1.Descriptor
		Config            v1.Descriptor
	}
	err := l.readJSON(blobName(d), &manifest)
	if errors.Is(err, fs.ErrNotExist) && len(image.Manifests) > 1 {
		return nil // docker save keeps the whole index, but only the variants that were pulled
	} else if err != nil {
		return err
	}
	for _, child := range manifest.Manifests {
		if err := l.visit(child, image); err != nil {
			return err
		}
	}
	if !manifest.Config.MediaType.IsConfig() {
		return nil
	}
	for _, layer := range manifest.Layers {
		image.Layers = append(image.Layers, blobName(layer))
	}
	return l.add(image, blobName(manifest.Config))
}
