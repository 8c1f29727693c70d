paths:
  /audit:
    get:
      operationId: listAudit
      x-role: viewer
      summary: List who logged in and who changed what, the newest first. Entries are kept for a year.
      parameters:
        - $ref: "#/components/parameters/Pattern"
        - {name: by, in: query, description: Only what this person did., schema: {type: string}}
        - {name: kind, in: query, description: "Only one kind: login, silence, ack, check, person, incident, oncall, alert, recipient, rota, page, secret, cluster, sender or source.", schema: {type: string}}
        - {name: since, in: query, description: Only entries from this time on., schema: {type: string, format: date-time}}
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: One page of the list.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/AuditEntry"}}
                  next: {type: string, description: The parameter `after` for the next page; absent on the last one.}
                  total: {type: integer}
        default: {$ref: "#/components/responses/Error"}
schemas:
  AuditEntry:
    type: object
    required: [id, time, kind, action]
    properties:
      id: {type: string}
      time: {type: string, format: date-time}
      kind: {type: string, description: "login, silence, ack, check, person, incident, oncall, alert, recipient, rota, page, secret, cluster, sender or source. Later versions may add kinds."}
      by: {type: string, description: "A person, or the recipient of a notification. Absent if somebody edited a file on `node`, or if it is not known who changed `source`."}
      action: {type: string, description: "What was done, such as `added`, `changed`, `removed` or `silenced`."}
      target: {type: string, description: "The check, pattern, person, status page or file."}
      detail: {type: string, description: A text for people.}
      as_file: {type: boolean, description: dmonitor has changed a file for the person.}
      node: {type: string}
      source: {type: string, description: "Instead of `node`: the applied or old source that has the file. `by` has applied it."}
