paths:
  /subscribers:
    get:
      operationId: countSubscribers
      summary: The number of subscribers of each status page that sends mail.
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: One item for each status page.
          content:
            application/json:
              schema:
                type: object
                required: [items, total]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/Audience"}}
                  total: {type: integer}
                  next: {type: string}
        default: {$ref: "#/components/responses/Error"}
  /subscribers/{page}:
    get:
      operationId: listSubscribers
      summary: The addresses of a status page, without the unconfirmed ones. It needs a majority.
      x-role: admin
      parameters:
        - {name: page, in: path, required: true, schema: {type: string}, example: shop}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: One page of addresses.
          content:
            application/json:
              schema:
                type: object
                required: [items, total]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/Subscriber"}}
                  total: {type: integer}
                  next: {type: string}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: addSubscribers
      summary: Add people who have agreed elsewhere. They aren't asked to confirm. A page that sends no mail refuses with 409.
      x-role: admin
      parameters:
        - {name: page, in: path, required: true, schema: {type: string}, example: shop}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [emails]
              properties:
                emails: {type: array, minItems: 1, maxItems: 20000, items: {type: string}}
            example: {emails: [ann@example.com]}
      responses:
        "200":
          description: All of them are subscribers now.
          content:
            application/json:
              schema:
                type: object
                required: [added]
                properties:
                  added: {type: integer, description: How many of them are new.}
        default: {$ref: "#/components/responses/Error"}
  /subscribers/{page}/remove:
    post:
      operationId: removeSubscriber
      summary: Delete an address. The reply is 404 if the list lacks it.
      x-role: admin
      parameters:
        - {name: page, in: path, required: true, schema: {type: string}, example: shop}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [email]
              properties:
                email: {type: string}
            example: {email: ann@example.com}
      responses:
        "204": {description: The address is deleted.}
        default: {$ref: "#/components/responses/Error"}
schemas:
  Audience:
    type: object
    required: [page, mails_per_minute]
    properties:
      page: {type: string}
      mails_per_minute: {type: integer}
      counts:
        type: object
        description: It is missing while the numbers are unknown.
        required: [subscribed, set_aside, unconfirmed, waiting_mails]
        properties:
          subscribed: {type: integer}
          set_aside: {type: integer}
          unconfirmed: {type: integer}
          failing: {type: boolean, description: The mail account of the page gets no mail out.}
          waiting_mails: {type: integer}
  Subscriber:
    type: object
    required: [email, status, since]
    properties:
      email: {type: string}
      status: {type: string, enum: [subscribed, set_aside]}
      since: {type: string, format: date-time, description: When the address got that status.}
      reason: {type: string, description: The reply with which the mail server has refused the address.}
