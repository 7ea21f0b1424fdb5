import { SAMPLE_NAME } from "../collections/sample.js";

/** The script with which the console starts. Its requests only read. */
export const EXAMPLES = `// List the collections.
GET /collections

// Find the coffees that taste most like number 1.
POST /collections/${SAMPLE_NAME}/points/query
{"query": 1, "limit": 3, "with_payload": true}

// Search by a vector, among the cheaper coffees.
POST /collections/${SAMPLE_NAME}/points/query
{
  "query": [0, 0, 0, 5, 9, 7, 0, 0], // mostly chocolate
  "filter": {"must": [{"key": "price", "range": {"lt": 15}}]},
  "limit": 3,
  "with_payload": ["name", "notes", "price"]
}

// Count the coffees of each origin, and see where the time goes.
POST /collections/${SAMPLE_NAME}/facet?explain=true
{"key": "origin"}
`;
