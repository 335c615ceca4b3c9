package server

import "raftsim/scenarios/internal/engine/template"

// imageTemplates is the directory in which Antithesis looks for templates.
const imageTemplates = "/opt/antithesis/test/v1"

// imageCommands returns the commands of the templates in the hosts' images.
func (s *server) imageCommands() []template.Command { return nil }
