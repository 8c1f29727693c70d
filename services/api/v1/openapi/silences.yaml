paths:
  /silences:
    get:
      operationId: listSilences
      summary: Silences, the latest start first.
      x-role: viewer
      parameters:
        - {name: pattern, in: query, description: Only silences with exactly this pattern., schema: {type: string}}
        - name: state
          in: query
          description: The default is active and planned ones. Those that have ended are stored for a year.
          schema: {type: string, enum: [active, planned, ended, all]}
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: One page.
          content:
            application/json:
              schema:
                type: object
                required: [items, total]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/Silence"}}
                  total: {$ref: "#/components/schemas/Total"}
                  next: {$ref: "#/components/schemas/Next"}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: addSilence
      summary: Silence checks now, or plan that for later.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SilenceRequest"}
            example: {pattern: db1, for: 20m, because: deploy}
      responses:
        "201":
          description: The silence is stored.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Silence"}
        default: {$ref: "#/components/responses/Error"}
  /silences/{id}:
    delete:
      operationId: removeSilence
      summary: End a silence, or cancel a planned one.
      x-role: operator
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, example: k7q2m4xa}
      responses:
        "204": {description: "The silence has ended, now or before."}
        default: {$ref: "#/components/responses/Error"}
schemas:
  SilenceRequest:
    type: object
    required: [for]
    additionalProperties: false
    properties:
      pattern: {type: string, description: "HOST, HOST/TEST or @GROUP, perhaps with the wildcards * and ?. Needed unless there are labels."}
      labels:
        type: object
        additionalProperties: {type: string}
        description: >-
          Silences only the alerts that have all these labels. A value may have wildcards, and `|` separates several. Without a pattern, the
          silence is for all hosts that the person may change.
      for: {type: string, description: "The length, from 1s to 90d."}
      from:
        type: string
        description: "A later start, at most 180 days ahead: 2026-12-24T18:00:00Z, or `tue 22:00 Europe/Berlin`. Without a zone it is UTC."
      because: {type: string, maxLength: 1024, description: "If it begins with `public:`, status pages announce the rest as maintenance."}
  Silence:
    type: object
    required: [id, pattern, from, until, by, active]
    properties:
      id: {type: string}
      pattern: {type: string, description: "With labels: HOST/TEST{NAME=VALUE}."}
      from: {type: string, format: date-time}
      until: {type: string, format: date-time}
      because: {type: string}
      by: {type: string}
      removed_by: {type: string, description: Who ended it early.}
      active: {type: boolean}
      planned: {type: boolean, description: It begins later.}
      checks: {type: integer, description: "Only in the reply to a new silence: how many checks match now. 0 usually means a typing error."}
      customers:
        type: array
        description: >-
          Only in the reply to a new silence: what customers see on status pages. It is absent if there is no status page and the reason isn't
          public, or if the node can't read that now.
        items: {$ref: "#/components/schemas/Outlook"}
      v: {type: integer, description: The version of the message.}
  Outlook:
    type: object
    required: [sees, sentences]
    properties:
      sees:
        type: string
        enum: [maintenance, incident, nothing]
        description: "maintenance: the silence announces it. incident: an outage during the silence opens one."
      page: {type: string, description: The page's folder in status.d.}
      components: {type: array, items: {type: string}, description: Their keys in the page's file.}
      sentences: {type: array, items: {type: string}, description: The same for people. The wording may change.}
