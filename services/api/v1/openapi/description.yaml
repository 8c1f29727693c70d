paths:
  /openapi.yaml:
    get:
      operationId: getDescription
      summary: This description.
      x-role: viewer
      responses:
        "200":
          description: The description.
          content:
            application/yaml:
              schema: {type: object}
        default: {$ref: "#/components/responses/Error"}
