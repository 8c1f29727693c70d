paths:
  /ack:
    post:
      operationId: acknowledge
      summary: Acknowledge outages, so that there are no more reminders.
      description: The reply is 404 if nothing that matches is down, or has recovered in the last 5 minutes.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AckRequest"}
            example: {pattern: db1, because: on it}
      responses:
        "200":
          description: The checks that match and are down.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AckResult"}
        default: {$ref: "#/components/responses/Error"}
  /unack:
    post:
      operationId: unacknowledge
      summary: Undo acknowledgements.
      description: The reply is 404 if nothing that matches is down, or has recovered in the last 5 minutes.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AckRequest"}
            example: {pattern: db1, because: back to you}
      responses:
        "200":
          description: The checks that match and are down.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AckResult"}
        default: {$ref: "#/components/responses/Error"}
  /outages/{id}/comments:
    post:
      operationId: addComment
      summary: Comment on an outage, which may have ended.
      description: A comment notifies nobody, and changes no acknowledgement.
      x-role: operator
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, example: db1-ssh}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CommentRequest"}
            example: {text: the backup had filled the disk}
      responses:
        "201":
          description: The comment.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Comment"}
        default: {$ref: "#/components/responses/Error"}
schemas:
  CommentRequest:
    type: object
    required: [text]
    additionalProperties: false
    properties:
      text: {type: string, minLength: 1, maxLength: 1024}
  Comment:
    type: object
    required: [time, by, text]
    properties:
      time: {type: string, format: date-time}
      by: {type: string}
      text: {type: string}
  AckRequest:
    type: object
    required: [pattern]
    additionalProperties: false
    properties:
      pattern: {type: string, description: "HOST, HOST/TEST or @GROUP, perhaps with the wildcards * and ?."}
      because: {type: string, maxLength: 1024}
      for: {type: string, description: "Only for /ack: the acknowledgement ends after this time, from 1m to 90d, and people are reminded then."}
  AckResult:
    type: object
    required: [changed, unchanged]
    properties:
      changed: {type: array, items: {$ref: "#/components/schemas/CheckName"}}
      unchanged: {type: array, description: They were as the request wants them., items: {$ref: "#/components/schemas/CheckName"}}
