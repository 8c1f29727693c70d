package v1

import (
	"bytes"
	"context"
	"embed"
	"net/http"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
)

// The description has one file for each topic, with the sections "paths:" and "schemas:". They are joined as text, so comments and order stay.
//
//go:embed openapi/*.yaml
var parts embed.FS

// frame is the file with everything but the topics. It ends inside "components: schemas:".
const frame = "_frame.yaml"

// Description returns the OpenAPI description of the API.
func Description() []byte {
	var head []byte
	var paths, schemas bytes.Buffer
	files, _ := parts.ReadDir("openapi") // They are compiled in.
	for _, f := range files {
		text, _ := parts.ReadFile("openapi/" + f.Name())
		if f.Name() == frame {
			head = text
			continue
		}
		own, types, _ := strings.Cut(string(text), "\nschemas:\n")
		paths.WriteString(strings.TrimRight(strings.TrimPrefix(own, "paths:\n"), "\n") + "\n")
		for line := range strings.Lines(types) {
			schemas.WriteString(strings.TrimRight("  "+line, " \n") + "\n")
		}
	}
	return bytes.Join([][]byte{head, schemas.Bytes(), []byte("paths:\n"), paths.Bytes()}, nil)
}

func (s *Server) descriptionRoutes() []route {
	return []route{{method: http.MethodGet, path: "/openapi.yaml", role: access.Viewer, handle: func(context.Context, *call) (reply, error) {
		return reply{code: http.StatusOK, body: Description()}.with("Content-Type", "application/yaml"), nil
	}}}
}
