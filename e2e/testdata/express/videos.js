// An API that lets requests override their method. It listens at ADDR, and names the handler that ran in X-Handler.
// With READS_BODY, it also takes the method from a form's field, as Rails and Laravel do.
import express from 'express';
import methodOverride from 'method-override';

const app = express();
for (const source of ['X-HTTP-Method-Override', 'X-HTTP-Method', 'X-Method-Override', '_method']) {
  app.use(methodOverride(source, { methods: null })); // not only for POST
}
if (process.env.READS_BODY) {
  app.use(express.urlencoded());
  app.use(methodOverride((/** @type {import('express').Request} */ request) => request.body?._method));
}

/** @type {(name: string) => import('express').RequestHandler} */
const handler = (name) => (_request, response) => response.set('X-Handler', name).end();

app.get('/videos/export{.:format}', handler('export'));
app.get('/videos/:id', handler('show'));
app.put('/videos/:id', handler('update'));
app.delete('/videos/:id', handler('destroy'));
app.post('/videos/:id/render{.:format}', handler('render'));
app.use((_request, response) => response.status(404).end());

const { hostname, port } = new URL(`http://${process.env.ADDR}`);
app.listen(Number(port), hostname, (/** @type {Error | undefined} */ error) => {
  if (error) throw error;
  console.error('listening');
}).keepAliveTimeout = 0; // the gateway closes idle connections
