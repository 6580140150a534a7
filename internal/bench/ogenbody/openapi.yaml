openapi: 3.0.3
info: {title: The shape of a request to create a link, version: "1"}
paths:
  /links:
    post:
      operationId: createLink
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Request"}
      responses:
        "201": {description: created}
components:
  schemas:
    Request:
      type: object
      additionalProperties: false
      properties:
        source_cluster_id: {type: string}
        destination_cluster_id: {type: string}
        remote_cluster_id: {type: string}
        cluster_link_id: {type: string}
        configs:
          type: array
          items: {$ref: "#/components/schemas/Config"}
    Config:
      type: object
      additionalProperties: false
      required: [name, value]
      properties:
        name: {type: string}
        value: {type: string, nullable: true}
