// Package asyncapi compares docs/asyncapi.yaml and docs/development/bus.yaml with pkg/events: they must have the same subjects, streams, messages, fields
// and enum values, with the same types. The golden messages of pkg/events must be valid by the file's schemas, and invalid
// if a required field is missing.
package asyncapi
